package dev.dispatch.center.web.security;

import dev.dispatch.center.web.Cookies;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.context.HttpRequestResponseHolder;
import org.springframework.security.web.context.SecurityContextRepository;
import org.springframework.stereotype.Component;

/**
 * Keeps the roles and the name of a user in a cookie. A login survives the center that checked it, and a new password
 * ends it.
 */
@Component
record LoginCookies(Cookies cookies) implements SecurityContextRepository {
    private static final String PURPOSE = "login";
    private static final Duration LIFETIME = Duration.ofDays(1);

    /** Returns the user of the current request, or null without a valid login. */
    @Nullable
    Authentication user() {
        String login = cookies.readSigned(PURPOSE, LIFETIME);
        if (login == null) {
            return null;
        }
        String[] rolesAndName = login.split(" ", 2);
        return UsernamePasswordAuthenticationToken.authenticated(
                rolesAndName[1], null, AuthorityUtils.commaSeparatedStringToAuthorityList(rolesAndName[0]));
    }

    @Override
    @SuppressWarnings("deprecation") // the interface has no other method to implement
    public SecurityContext loadContext(HttpRequestResponseHolder holder) {
        SecurityContext context = new SecurityContextImpl();
        context.setAuthentication(user());
        return context;
    }

    @Override
    public void saveContext(SecurityContext context, HttpServletRequest request, HttpServletResponse response) {
        Authentication user = context.getAuthentication();
        if (user == null) {
            cookies.delete(PURPOSE);
        } else {
            String roles = String.join(",", AuthorityUtils.authorityListToSet(user.getAuthorities()));
            cookies.sendSigned(PURPOSE, roles + " " + user.getName(), LIFETIME);
        }
    }

    @Override
    public boolean containsContext(HttpServletRequest request) {
        return user() != null;
    }
}
