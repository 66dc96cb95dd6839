package com.example.patterns;

import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.NoSuchElementException;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;

/** Turns the exceptions of workers into HTTP statuses. */
@RestControllerAdvice(basePackageClasses = ErrorResponses.class)
@Order(-1) // before the general answers of Spring Boot
class ErrorResponses {
    @ExceptionHandler(NoSuchElementException.class)
    ProblemDetail notFound() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, "No worker has this name");
    }

    @ExceptionHandler
    ProblemDetail invalid(IllegalArgumentException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
    }

    @ExceptionHandler
    ProblemDetail unreadable(MethodArgumentTypeMismatchException e) {
        return ProblemDetail.forStatusAndDetail(
                HttpStatus.BAD_REQUEST, "Invalid value for '%s': %s".formatted(e.getName(), e.getValue()));
    }

    @ExceptionHandler({MailboxFullException.class, WorkersUnavailableException.class})
    ProblemDetail retryLater(RuntimeException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
