package com.example.heroes;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.event.EventListener;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.stereotype.Component;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;
import org.springframework.web.socket.messaging.SessionSubscribeEvent;
import org.thymeleaf.ITemplateEngine;
import org.thymeleaf.context.Context;

/** Lets each browser follow one hero, wherever that hero lives. */
@Component
class Followers {
    private final Map<String, WorkerWatch> watchesBySession = new ConcurrentHashMap<>();
    private final Workers<Hero> heroes;
    private final ITemplateEngine templates;
    private final SimpMessagingTemplate stomp;

    Followers(Workers<Hero> heroes, ITemplateEngine templates, SimpMessagingTemplate stomp) {
        this.heroes = heroes;
        this.templates = templates;
        this.stomp = stomp;
    }

    @EventListener
    void follow(SessionSubscribeEvent event) {
        SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.wrap(event.getMessage());
        String name = headers.getFirstNativeHeader("hero");
        if (name != null) {
            String session = headers.getSessionId();
            close(watchesBySession.put(session, heroes.watch(name, found -> push(session, name, found))));
        }
    }

    @EventListener
    void leave(SessionDisconnectEvent event) {
        close(watchesBySession.remove(event.getSessionId()));
    }

    private void push(String session, String name, Optional<Status<Hero>> found) {
        String html = templates.process("hero", new Context(null, Map.of("name", name, "found", found)));
        SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create();
        headers.setSessionId(session);
        headers.setLeaveMutable(true);
        stomp.convertAndSendToUser(session, "/queue/hero", html, headers.getMessageHeaders());
    }

    private static void close(WorkerWatch watch) {
        if (watch != null) {
            watch.close();
        }
    }
}
