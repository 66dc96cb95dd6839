package dev.dispatch.center.superhero.page.live;

import java.time.InstantSource;
import java.util.Objects;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeTypeUtils;

/**
 * One subscription of one session to a topic. Messages arrive in order. A viewer that subscribes with
 * {@code accept-encoding:gzip} gets compressed binary messages.
 */
record Viewer(
        String session,
        String subscription,
        String topic,
        boolean decompresses,
        MessageChannel channel,
        InstantSource clock) {
    private static final String GZIP = "gzip";

    /**
     * Creates the viewer of a SUBSCRIBE frame with a destination and an id.
     *
     * @param channel keeps the order of messages to the session. All subscriptions of the session have to share it:
     *     Spring confirms only one message a session at a time, so that of two queues one would wait forever
     */
    Viewer(StompHeaderAccessor subscribe, MessageChannel channel, InstantSource clock) {
        this(
                Objects.requireNonNull(subscribe.getSessionId()),
                Objects.requireNonNull(subscribe.getSubscriptionId()),
                Objects.requireNonNull(subscribe.getDestination()),
                GZIP.equals(subscribe.getFirstNativeHeader("accept-encoding")),
                channel,
                clock);
    }

    /** Does not block. A client that does not keep up is disconnected. */
    void send(Push push) {
        SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
        headers.setSessionId(session);
        headers.setSubscriptionId(subscription);
        headers.setDestination(topic);
        headers.setNativeHeader("timestamp", Long.toString(clock.millis())); // for the countdowns of the page
        headers.setLeaveMutable(true);
        if (decompresses) {
            headers.setNativeHeader("content-encoding", GZIP);
            headers.setContentType(MimeTypeUtils.APPLICATION_OCTET_STREAM); // else Spring would send text
        }
        channel.send(MessageBuilder.createMessage(
                decompresses ? push.compressed() : push.text(), headers.getMessageHeaders()));
    }
}
