package dev.dispatch.center.superhero.page.live;

import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.center.web.security.Readers;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;

/**
 * Answers plain requests to the path of the WebSocket. A page that has lost its connection sends one to each center
 * that it knows, and then reconnects or moves. The status 401 tells a page that it needs a login, which a failed
 * WebSocket cannot.
 */
@Controller
record PresenceController(Readers readers, LocalCenter center) {
    @CrossOrigin(originPatterns = "*", allowCredentials = "true")
    @GetMapping(path = "/ws", headers = "!Upgrade")
    ResponseEntity<Void> answer(HttpServletRequest request) {
        if (center.isLeaving()) {
            return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).build(); // no page may move here
        }
        return ResponseEntity.status(readers.include(request) ? HttpStatus.NO_CONTENT : HttpStatus.UNAUTHORIZED)
                .build();
    }
}
