package dev.dispatch.engine.console;

import java.lang.reflect.Method;
import java.security.Principal;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Asks Spring Security for the authorities of a user, and applies the application's {@code RoleHierarchy} bean. Uses
 * reflection, because the application may not have that library. Without it, no user has an authority.
 */
public final class Authorities {
    private static final String SECURITY = "org.springframework.security.";

    private final ApplicationContext application;
    private final @Nullable Class<?> authentication;
    private final @Nullable Class<?> authority;
    private final @Nullable Class<?> hierarchy;
    private final @Nullable Class<?> defaults;

    public Authorities(ApplicationContext application) {
        ClassLoader loader = application.getClassLoader();
        this.application = application;
        this.authentication = load(SECURITY + "core.Authentication", loader);
        this.authority = load(SECURITY + "core.GrantedAuthority", loader);
        this.hierarchy = load(SECURITY + "access.hierarchicalroles.RoleHierarchy", loader);
        this.defaults = load(SECURITY + "config.core.GrantedAuthorityDefaults", loader);
    }

    /** Whether the application has Spring Security. */
    public boolean areAvailable() {
        return authentication != null;
    }

    /** The authority that stands for a role, such as {@code ROLE_DISPATCH}. The application can change the prefix. */
    String ofRole(String role) {
        String prefix = bean(defaults)
                .map(bean -> (String) call(defaults, bean, "getRolePrefix"))
                .orElse("ROLE_");
        return role.startsWith(prefix) ? role : prefix + role;
    }

    /** Whether the user has an authority without the help of the hierarchy. */
    boolean isGranted(Principal user, String wanted) {
        return contains(granted(user), wanted);
    }

    /** Whether an authority of the user, other than {@code ignored}, is the wanted one or above it in the hierarchy. */
    boolean isReachable(Principal user, String wanted, @Nullable String ignored) {
        Collection<?> granted = granted(user).stream()
                .filter(each -> ignored == null || !ignored.equals(nameOf(each)))
                .toList();
        return contains(granted, wanted) || (!granted.isEmpty() && contains(reachableFrom(granted), wanted));
    }

    private Collection<?> granted(Principal user) {
        return authentication != null && authentication.isInstance(user)
                ? Objects.requireNonNullElse((Collection<?>) call(authentication, user, "getAuthorities"), List.of())
                : List.of();
    }

    private Collection<?> reachableFrom(Collection<?> granted) {
        return bean(hierarchy)
                .<Collection<?>>map(
                        bean -> (Collection<?>) call(hierarchy, bean, "getReachableGrantedAuthorities", granted))
                .orElse(granted);
    }

    private boolean contains(Collection<?> authorities, String wanted) {
        return authorities.stream().anyMatch(each -> wanted.equals(nameOf(each)));
    }

    private @Nullable Object nameOf(Object granted) {
        return call(authority, granted, "getAuthority");
    }

    /** Empty if there are several beans and none is primary, because a guess could admit the wrong users. */
    private Optional<Object> bean(@Nullable Class<?> type) {
        return type == null
                ? Optional.empty()
                : Optional.ofNullable(application.getBeanProvider(type).getIfUnique());
    }

    private static @Nullable Object call(@Nullable Class<?> type, Object target, String method, Object... arguments) {
        Method found = BeanUtils.findMethodWithMinimalParameters(Objects.requireNonNull(type), method);
        return ReflectionUtils.invokeMethod(Objects.requireNonNull(found), target, arguments);
    }

    private static @Nullable Class<?> load(String name, @Nullable ClassLoader loader) {
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }
}
