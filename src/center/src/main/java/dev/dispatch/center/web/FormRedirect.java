package dev.dispatch.center.web;

import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;

/** Redirects a form to the page that sent it, never to another site. That page shows the {@link FlashMessage}. */
public final class FormRedirect {
    /** Two slashes start a host name; browsers treat a backslash as a slash and drop control characters. */
    private static final Pattern LOCAL = Pattern.compile("/(?![/\\\\])[\\p{Print}&&[^\\\\]]*");

    private FormRedirect() {}

    public static ResponseEntity<Void> seeOther(String address) {
        return ResponseEntity.status(HttpStatus.SEE_OTHER)
                .header(HttpHeaders.LOCATION, address)
                .build();
    }

    /** Returns the page that has sent a form, from its field {@code from}. */
    public static String addressOf(HttpServletRequest form) {
        return local(form.getParameter("from"));
    }

    /** Returns the address if it is a path on this center, else that of the home page. */
    public static String local(@Nullable String address) {
        return address != null && LOCAL.matcher(address).matches() ? address : "/";
    }

    /** Returns the page that linked to the login page, if it is on this {@code host}, else the home page. */
    public static String localReferer(@Nullable String referer, String host) {
        try {
            URI page = URI.create(referer == null ? "" : referer);
            String query = page.getRawQuery() == null ? "" : "?" + page.getRawQuery();
            return host.equalsIgnoreCase(page.getHost()) && !"/login".equals(page.getRawPath())
                    ? local(page.getRawPath() + query)
                    : "/";
        } catch (IllegalArgumentException e) {
            return "/";
        }
    }
}
