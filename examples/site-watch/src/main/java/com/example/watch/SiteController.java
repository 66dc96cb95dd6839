package com.example.watch;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkersUnavailableException;
import java.net.URI;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The sites that all instances watch together. */
@RestController
class SiteController {
    private final SiteService sites;

    SiteController(SiteService sites) {
        this.sites = sites;
    }

    @GetMapping("/sites")
    List<Status<Site>> all() {
        return sites.all();
    }

    @PostMapping("/sites")
    void watch(@RequestParam String name, @RequestParam URI url) {
        if (name.length() > 64 || !name.matches("[\\w.-]+( [\\w.-]+)*")) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST, "A name has up to 64 ASCII letters, digits and single spaces");
        }
        if (url.getHost() == null || !List.of("http", "https").contains(url.getScheme())) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "Not a web address: " + url);
        }
        if (!sites.watch(name, url.toString())) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, name + " is already watched");
        }
    }

    @DeleteMapping("/sites")
    void forget(@RequestParam String name) {
        sites.forget(name);
    }

    /** For example, this instance is cut off from the others. */
    @ExceptionHandler
    ProblemDetail retryLater(WorkersUnavailableException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
