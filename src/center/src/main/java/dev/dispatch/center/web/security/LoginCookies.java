package dev.dispatch.center.web.security;

import dev.dispatch.center.cluster.Logins;
import dev.dispatch.center.web.Cookies;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.security.Principal;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
 * Keeps the id of a login, and the roles and the name of its user, in a signed cookie. Every center accepts the cookie
 * for as long as {@link Logins} lists that id.
 *
 * @param current a proxy for the current request
 */
@Component
record LoginCookies(Cookies cookies, Logins logins, HttpServletRequest current) implements SecurityContextRepository {
    private static final String PURPOSE = "login";
    private static final Pattern FORMAT = Pattern.compile("(?s)(?<id>[-0-9a-f]{36}) (?<roles>\\S*) (?<name>.*)");

    /** The attribute of a request with its user, or with {@code false} if it has none. */
    private static final String USER = LoginCookies.class.getName() + ".user";

    /**
     * Returns the user of the current request, or null without an active login. The result stays the same during a
     * request. Otherwise Spring would take a login that has just ended for a new one, and save it again.
     */
    @Nullable
    Authentication user() {
        if (current.getAttribute(USER) == null) {
            current.setAttribute(USER, false); // if the check fails, the error page must not repeat it
            Authentication user = userOfCookie();
            UUID id = idOf(user);
            if (id != null && logins.isActive(id)) {
                current.setAttribute(USER, user);
            }
        }
        return current.getAttribute(USER) instanceof Authentication user ? user : null;
    }

    private @Nullable Authentication userOfCookie() {
        Matcher text = FORMAT.matcher(Objects.requireNonNullElse(cookies.readSigned(PURPOSE, Logins.LIFETIME), ""));
        if (!text.matches()) {
            return null;
        }
        UsernamePasswordAuthenticationToken user = UsernamePasswordAuthenticationToken.authenticated(
                text.group("name"), null, AuthorityUtils.commaSeparatedStringToAuthorityList(text.group("roles")));
        user.setDetails(UUID.fromString(text.group("id")));
        return user;
    }

    /** Returns the id of the login, or null if this user does not come from a cookie. */
    static @Nullable UUID idOf(@Nullable Principal user) {
        return user instanceof Authentication login && login.getDetails() instanceof UUID id ? id : null;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface has no other method to implement
    public SecurityContext loadContext(HttpRequestResponseHolder holder) {
        SecurityContext context = new SecurityContextImpl();
        context.setAuthentication(user());
        return context;
    }

    /** Spring calls this at a login and at a logout. Both end the login that the browser had before. */
    @Override
    public void saveContext(SecurityContext context, HttpServletRequest request, HttpServletResponse response) {
        UUID former = idOf(userOfCookie());
        if (former != null) {
            logins.end(former);
        }
        Authentication user = context.getAuthentication();
        if (user == null) {
            cookies.delete(PURPOSE);
        } else {
            String roles = String.join(",", AuthorityUtils.authorityListToSet(user.getAuthorities()));
            cookies.sendSigned(PURPOSE, logins.begin() + " " + roles + " " + user.getName(), Logins.LIFETIME);
        }
    }

    @Override
    public boolean containsContext(HttpServletRequest request) {
        return user() != null;
    }
}
