package dev.dispatch.engine.turn;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Clears what a turn may have left in its thread: the locale, the user of Spring Security, and the class loader.
 * {@link TurnObserver} replaces the MDC.
 */
final class ThreadCleaner {
    private static final String SECURITY = "org.springframework.security.core.context.SecurityContextHolder";

    private final @Nullable ClassLoader classLoader = ClassUtils.getDefaultClassLoader();

    /** Called by reflection, because the application may not have Spring Security. */
    private final @Nullable Method clearUser = clearUser(classLoader);

    private static @Nullable Method clearUser(@Nullable ClassLoader classLoader) {
        if (!ClassUtils.isPresent(SECURITY, classLoader)) {
            return null;
        }
        Class<?> holder = ClassUtils.resolveClassName(SECURITY, classLoader);
        Object strategy = ReflectionUtils.invokeMethod(ClassUtils.getMethod(holder, "getContextHolderStrategy"), null);
        boolean isSharedByAllThreads =
                strategy != null && strategy.getClass().getSimpleName().startsWith("Global");
        return isSharedByAllThreads ? null : ClassUtils.getMethod(holder, "clearContext");
    }

    void clear() {
        LocaleContextHolder.resetLocaleContext();
        Thread.currentThread().setContextClassLoader(classLoader);
        if (clearUser != null) {
            ReflectionUtils.invokeMethod(clearUser, null);
        }
    }
}
