package dev.dispatch.engine.console;

import static dev.dispatch.engine.console.Http.json;
import static dev.dispatch.engine.console.Http.parameters;
import static org.springframework.http.HttpStatus.NOT_FOUND;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.membership.Overview;
import java.util.UUID;
import java.util.function.Supplier;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The API of the instances. Its paths and fields were released with the word "center". */
record InstancesController(Supplier<Instances> instances, Supplier<Overview> overview) {
    ServerResponse list(ServerRequest request) {
        parameters(request);
        return json(overview.get().read());
    }

    /** Needs no protection from other sites: they cannot read the id. */
    ServerResponse steer(ServerRequest request) {
        parameters(request);
        String id = request.pathVariable("id");

        Instance instance = instances
                .get()
                .find(UUID.fromString(id))
                .orElseThrow(() -> new ResponseStatusException(NOT_FOUND, "There is no instance " + id));
        boolean drains = request.pathVariable("action").equals("drain");
        instances.get().setDrained(instance, drains);
        Audit.log(request, (drains ? "drained " : "resumed ") + instance.city());
        return ServerResponse.accepted().build();
    }
}
