package dev.dispatch.center.web.api;

import dev.dispatch.center.web.BadRequest;
import dev.dispatch.grid.registry.PageRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.MethodParameter;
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
            var unused = BadRequest.ifInvalid(() -> PageRequest.parameters(request.getQueryString(), known));
        }
        return true;
    }

    private static Stream<String> names(MethodParameter parameter) {
        if (!parameter.hasParameterAnnotation(RequestParam.class)) {
            return Stream.empty();
        }
        boolean all = parameter.getParameterType() == Map.class; // as in GET /api/heroes

        return all
                ? PageRequest.PARAMETERS.stream()
                : Stream.of(parameter.getParameter().getName());
    }
}
