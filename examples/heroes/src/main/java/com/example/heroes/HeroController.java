package com.example.heroes;

import dev.dispatch.worker.Workers;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.ModelAndView;

/** The routes. Each instance serves all heroes. */
@RestController
record HeroController(Workers<Hero> heroes, City city) {
    @GetMapping("/")
    ModelAndView page() {
        return new ModelAndView("page", city.model());
    }

    @PostMapping("/heroes")
    void create(@RequestParam String name) {
        if (!heroes.enlist(name, Hero.NEW)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, name + " already exists");
        }
    }

    @DeleteMapping("/heroes")
    void terminate(@RequestParam String name) {
        heroes.terminate(name);
    }

    @ExceptionHandler
    ProblemDetail invalidName(IllegalArgumentException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
    }
}
