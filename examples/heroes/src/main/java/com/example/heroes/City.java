package com.example.heroes;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.Workers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.thymeleaf.ITemplateEngine;
import org.thymeleaf.context.Context;

/** Lists all heroes and instances, and pushes that list to the browsers of this instance. */
@Component
record City(Workers<Hero> heroes, WorkerInstances instances, ITemplateEngine templates, SimpMessagingTemplate stomp) {
    Map<String, Object> model() {
        List<Status<Hero>> all =
                heroes.stream().sorted(Comparator.comparing(Status::name)).toList();
        return Map.of("heroes", all, "instances", instances.names(), "ownName", instances.ownName());
    }

    @Scheduled(fixedDelay = 500)
    void push() {
        stomp.convertAndSend("/topic/city", templates.process("city", new Context(null, model())));
    }
}
