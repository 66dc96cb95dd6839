package dev.dispatch.engine.console;

import static dev.dispatch.engine.console.Http.json;
import static dev.dispatch.engine.console.Http.parameters;
import static org.springframework.http.HttpStatus.NOT_FOUND;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.console.overview.Overview;
import java.util.UUID;
import java.util.function.Supplier;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The API of the instances. */
record InstancesController(Supplier<Instances> instances, Supplier<Overview> overview) {
    ServerResponse list(ServerRequest request) {
        parameters(request);
        return json(overview.get().read());
    }

    /** Needs no CSRF protection, because another site cannot read the id. */
    ServerResponse drainOrResume(ServerRequest request) {
        parameters(request);
        String id = request.pathVariable("id");

        Instance instance = instances
                .get()
                .find(UUID.fromString(id))
                .orElseThrow(() -> new ResponseStatusException(NOT_FOUND, "There is no instance " + id));
        boolean drains = request.pathVariable("action").equals("drain");
        instances.get().control().setDrained(instance, drains);
        AuditLog.log(request, (drains ? "drained " : "resumed ") + instance.name());
        return ServerResponse.accepted().build();
    }
}
