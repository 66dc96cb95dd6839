package dev.dispatch.center.superhero.page;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.web.Page;
import dev.dispatch.center.web.security.Readers;
import dev.dispatch.center.web.security.Role;
import dev.dispatch.settings.DispatchProperties;
import jakarta.servlet.http.HttpServletRequest;
import java.time.InstantSource;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Fills the model of the layout that all pages share. */
@ControllerAdvice(annotations = Page.class)
record PageModelAdvice(
        Centers centers,
        CenterLinks links,
        Readers readers,
        DispatchProperties properties,
        CenterProperties settings,
        InstantSource clock) {
    @ModelAttribute
    void fill(Model model, HttpServletRequest request) {
        model.addAttribute("city", centers.self().city());
        model.addAttribute("loginRequired", properties.isLoginRequired());
        model.addAttribute("user", request.getRemoteUser());
        model.addAttribute("mayRead", readers.include(request));
        model.addAttribute("mayChange", !properties.isLoginRequired() || request.isUserInRole(Role.DISPATCHER.name()));
        // countdowns of the page follow the clock of the center, not that of the browser
        model.addAttribute("now", clock.instant());
        // where the page can reconnect: with scripts by itself, else by links
        model.addAttribute("knownCenters", centers.all());
        model.addAttribute("publishedPorts", settings.publishedPorts());
        model.addAttribute("otherCenters", links.from(request));
    }
}
