package com.example.heroes;

import dev.dispatch.worker.Workers;
import java.util.List;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Enlists the sample heroes. Each instance tries that, and each name exists only once. */
@Component
@Profile("demo")
record Demo(Workers<Hero> heroes) implements ApplicationRunner {
    @Override
    public void run(ApplicationArguments arguments) {
        for (String color : List.of("Amber", "Cobalt", "Scarlet")) {
            for (String animal : List.of("Falcon", "Lynx", "Moth", "Otter")) {
                heroes.enlist(color + " " + animal, Hero.NEW);
            }
        }
    }
}
