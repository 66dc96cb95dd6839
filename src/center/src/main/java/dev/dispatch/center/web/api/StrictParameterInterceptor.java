package dev.dispatch.center.web.api;

import dev.dispatch.center.web.BadRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/** Rejects unknown and repeated query parameters: ignoring a mistyped one could terminate the wrong heroes. */
class StrictParameterInterceptor implements HandlerInterceptor {
    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (handler instanceof HandlerMethod method
                && !request.getParameterMap().isEmpty()) {
            List<String> known = Arrays.stream(method.getMethodParameters())
                    .flatMap(StrictParameterInterceptor::names)
                    .toList();
            var _ = BadRequest.ifInvalid(() -> requireKnown(request.getQueryString(), known));
        }
        return true;
    }

    private static Set<String> requireKnown(@Nullable String query, List<String> known) {
        String allowed = known.isEmpty() ? "none are allowed here" : "allowed: " + String.join(", ", known);
        Set<String> given = new HashSet<>();
        for (String pair : StringUtils.tokenizeToStringArray(query, "&")) {
            String name = URLDecoder.decode(pair.split("=", 2)[0], StandardCharsets.UTF_8);
            Assert.isTrue(known.contains(name), "Unknown parameter '" + name + "'; " + allowed);
            Assert.isTrue(given.add(name), "Parameter '" + name + "' must be given only once");
        }
        return given;
    }

    private static Stream<String> names(MethodParameter parameter) {
        if (!parameter.hasParameterAnnotation(RequestParam.class)) {
            return Stream.empty();
        }
        boolean all = parameter.getParameterType() == Map.class; // as in GET /api/heroes

        return all
                ? Stream.of("page", "prefix", "search", "size", "sort")
                : Stream.of(parameter.getParameter().getName());
    }
}
