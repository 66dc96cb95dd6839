package dev.dispatch.center.web.security;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.AuthorityUtils;

/** What a user may do. Each role includes those after it. */
public enum Role {
    /** Changes everything, and reads all endpoints of the actuator. */
    DISPATCHER,
    /** Reads the pages, the API and the audit trail. */
    VIEWER,
    /** Reads metrics, centers, details of the health and the SBOM. */
    MONITOR;

    String authority() {
        return "ROLE_" + name();
    }

    /**
     * Reads the role from a claim of an identity provider: {@code dispatcher} or {@code viewer}, alone or in a list.
     *
     * @param path the name of the claim, with dots between the names of nested objects
     */
    static List<GrantedAuthority> in(Map<String, Object> claims, String path) {
        Object value = claims.get(path); // some providers use URLs as names
        if (value == null) {
            value = claims;
            for (String name : path.split("\\.", -1)) {
                value = value instanceof Map<?, ?> object ? object.get(name) : null;
            }
        }
        Collection<?> names = value instanceof Collection<?> several ? several : List.of(String.valueOf(value));
        return AuthorityUtils.createAuthorityList(Stream.of(DISPATCHER, VIEWER)
                .filter(role -> names.contains(role.name().toLowerCase(Locale.ROOT)))
                .map(Role::authority)
                .toList());
    }
}
