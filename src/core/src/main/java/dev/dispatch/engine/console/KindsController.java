package dev.dispatch.engine.console;

import dev.dispatch.engine.history.Activity;
import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.Survey;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.turn.KindRunner;
import dev.dispatch.engine.turn.WorkerSettings;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The API of the kinds: their counts, their last hour, and the causes of their failures. */
record KindsController(Kinds kinds) {
    record KindResource(
            String name,
            long workers,
            long failing,
            long paused,
            long timeoutMillis,
            long running,
            long overdue,
            long keepEndedMillis) {}

    record SurveyResource(List<Activity.Minute> minutes, List<Cause> causes) {
        record Cause(String cause, long workers, String message, String worker, Instant since, Instant lastAt) {
            Cause(FailureGroup group) {
                this(
                        Kinds.id(group.cause()),
                        group.workers(),
                        group.message(),
                        group.worker(),
                        Instant.ofEpochMilli(group.since()),
                        Instant.ofEpochMilli(group.lastAt()));
            }
        }
    }

    ServerResponse list(ServerRequest request) {
        Http.parameters(request);
        return Http.json(
                kinds.all().values().stream().map(KindsController::count).toList());
    }

    private static KindResource count(KindRunner<?> runner) {
        Collection<Survey> rosters = survey(runner, System.currentTimeMillis());
        WorkerSettings settings = runner.kind().settings();
        return new KindResource(
                runner.kind().name(),
                rosters.stream().mapToLong(Survey::workers).sum(),
                rosters.stream().mapToLong(Survey::failing).sum(),
                rosters.stream().mapToLong(Survey::paused).sum(),
                settings.timeout().toMillis(),
                rosters.stream().mapToLong(Survey::running).sum(),
                rosters.stream().mapToLong(Survey::overdue).sum(),
                settings.keepEnded().toMillis());
    }

    ServerResponse find(ServerRequest request) {
        Http.parameters(request);
        long now = System.currentTimeMillis();
        Collection<Survey> rosters = survey(kinds.of(request), now);
        return Http.json(new SurveyResource(
                Survey.minutes(rosters, now),
                Survey.causes(rosters).stream().map(SurveyResource.Cause::new).toList()));
    }

    private static Collection<Survey> survey(KindRunner<?> runner, long now) {
        RosterAccess rosters = runner.rosters();
        return rosters.query(rosters.keys(), new WorkerCommand.SurveyRoster(now))
                .values();
    }
}
