package dev.dispatch.engine.console;

import static dev.dispatch.engine.console.Http.json;
import static dev.dispatch.engine.console.Http.parameters;
import static org.springframework.http.HttpStatus.NOT_FOUND;

import dev.dispatch.engine.cluster.AloneCheck;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Mandate;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The API of the instances. Its paths and fields were released with the word "center". */
record InstancesController(Supplier<Instances> instances, Supplier<AloneCheck> alone) {
    /** The instances of the application; {@code warning} says if this one misses the others, or may not act. */
    record InstancesResource(
            List<InstanceResource> centers, @Nullable String warning) {
        record InstanceResource(UUID id, String city, Instance.State state, boolean self) {}
    }

    ServerResponse list(ServerRequest request) {
        parameters(request);
        Mandate mandate = instances.get().mandate();
        return json(new InstancesResource(
                instances.get().all().stream()
                        .map(each -> new InstancesResource.InstanceResource(
                                each.id(), each.city(), each.state(), each.self()))
                        .toList(),
                mandate.isDenied() ? mandate.reason() : alone.get().warning()));
    }

    /** Needs no protection from other sites: they cannot read the id. */
    ServerResponse steer(ServerRequest request) {
        parameters(request);
        String id = request.pathVariable("id");
        Instance instance = instances
                .get()
                .find(UUID.fromString(id))
                .orElseThrow(() -> new ResponseStatusException(NOT_FOUND, "There is no instance " + id));
        instances.get().setDrained(instance, request.pathVariable("action").equals("drain"));
        return ServerResponse.accepted().build();
    }
}
