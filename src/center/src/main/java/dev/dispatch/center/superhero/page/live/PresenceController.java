package dev.dispatch.center.superhero.page.live;

import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;

/**
 * Answers plain requests to the path of the WebSocket. Pages send one before they open a WebSocket: browsers limit
 * attempts to open them. {@code HostAndOriginFilter} allows both from the same origins.
 */
@Controller
class PresenceController {
    @CrossOrigin(originPatterns = "*", allowCredentials = "true")
    @GetMapping(path = "/ws", headers = "!Upgrade")
    ResponseEntity<Void> answer() {
        return ResponseEntity.noContent().build();
    }
}
