package dev.dispatch.grid.member;

import com.hazelcast.cluster.Member;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A behaviour that an older member lacks, such as that of a command which an older backup would replay with another
 * result. Each member announces the features that it knows, and an owner uses one only while all members know it. So
 * upgrades and rollbacks need no full stop.
 *
 * <p>An older member joins without data, so the owners see it before it gets a backup. The names are part of the
 * protocol.
 */
public enum ProtocolFeature {
    /** An exchange can fetch the attempts for which callers wait, ahead of older turns. */
    CALLS_SKIP_BACKLOG,

    /** An instance obeys the pause of a whole kind. */
    KIND_PAUSE,

    /** A roster can search the JSON of its dead letters. */
    DEAD_LETTER_SEARCH,

    /** An attempt can go on with the next message of its worker, without an exchange. */
    PIPELINES,

    /** A message from the outbox goes before a turn whose deadline has passed since the message was sent. */
    MESSAGES_BEFORE_DEADLINES,

    /** After a merge, retries and holds do not wait for the clock of a side that was ahead. */
    REWIND_AFTER_MERGE;

    /** The value of {@link MemberConfig#FEATURES} in this version. */
    static String attribute() {
        return Arrays.stream(values()).map(Enum::name).collect(Collectors.joining("\n"));
    }

    public static Set<ProtocolFeature> knownToAll(Collection<Member> members) {
        return Arrays.stream(values())
                .filter(feature -> members.stream().allMatch(feature::isKnownTo))
                .collect(Collectors.toUnmodifiableSet());
    }

    public boolean isKnownTo(Member member) {
        String known = member.getAttribute(MemberConfig.FEATURES);
        return known != null && known.lines().anyMatch(name()::equals);
    }
}
