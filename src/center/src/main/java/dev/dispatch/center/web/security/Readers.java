package dev.dispatch.center.web.security;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.settings.DispatchProperties;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/** Says who may read heroes, centers and events, for the few pages that also answer without a login. */
@Component
public record Readers(DispatchProperties properties, CenterProperties settings) {
    public boolean includeEverybody() {
        return !properties.isLoginRequired() || settings.reading().open();
    }

    /** Whether the browser of this request may read. Each user who can log in has the role to do so. */
    public boolean include(HttpServletRequest request) {
        return includeEverybody() || request.getRemoteUser() != null;
    }
}
