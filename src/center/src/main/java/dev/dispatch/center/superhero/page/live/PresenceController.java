package dev.dispatch.center.superhero.page.live;

import dev.dispatch.center.web.security.Readers;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;

/**
 * Answers plain requests to the path of the WebSocket. Pages send one before they open a WebSocket: browsers limit
 * attempts to open them. {@code HostAndOriginFilter} allows both from the same origins. The status 401 tells a page
 * that it needs a login, which a failed WebSocket cannot.
 */
@Controller
record PresenceController(Readers readers) {
    @CrossOrigin(originPatterns = "*", allowCredentials = "true")
    @GetMapping(path = "/ws", headers = "!Upgrade")
    ResponseEntity<Void> answer(HttpServletRequest request) {
        return ResponseEntity.status(readers.include(request) ? HttpStatus.NO_CONTENT : HttpStatus.UNAUTHORIZED)
                .build();
    }
}
