package dev.dispatch.center.web.api;

import static io.swagger.v3.oas.annotations.enums.ParameterIn.QUERY;

import dev.dispatch.center.cluster.BackupSafety;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.feed.AuditEntry.Action;
import dev.dispatch.center.feed.EventFeed;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.web.BadRequest;
import dev.dispatch.center.web.EventTypes;
import dev.dispatch.center.web.RequestAuditor;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.Explode;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Summarizes the cluster, lists its events and centers, and drains and stops centers. */
@RestController
@RequestMapping(path = "/api", produces = MediaType.APPLICATION_JSON_VALUE)
record ClusterApiController(
        HeroRegistry registry, Centers centers, BackupSafety backups, EventFeed feed, RequestAuditor audit) {
    @Operation(tags = "Cluster", summary = "Summarize the cluster")
    @GetMapping("/cluster")
    Summary cluster() {
        List<Center> all = centers.all();
        return new Summary(
                registry.count(),
                all.size(),
                backups.areBackupsSafe(),
                all.stream().mapToDouble(Center::turnsPerSecond).sum(),
                centers.lastTakeover().orElse(null));
    }

    @Operation(tags = "Cluster", summary = "List the latest events, newest first")
    @Parameter(
            in = QUERY,
            name = "type",
            description = "Event types, separated by commas; all if missing",
            explode = Explode.FALSE,
            array = @ArraySchema(schema = @Schema(implementation = FeedEvent.Type.class)))
    @GetMapping("/events")
    List<FeedEvent> events(
            @RequestParam(defaultValue = "100") @Min(1) @Max(EventFeed.CAPACITY) int limit,
            @Parameter(hidden = true) @RequestParam(defaultValue = "") String type) {
        return feed.latest(limit, BadRequest.ifInvalid(() -> EventTypes.parse(type, FeedEvent.Type.class)));
    }

    @Operation(tags = "Centers", summary = "List all centers, oldest first")
    @GetMapping("/centers")
    List<Center> list() {
        return centers.all();
    }

    @Operation(
            tags = "Centers",
            summary = "Shut down a center gracefully",
            description =
                    "Works for every center, from any center. Its superheroes move to the other centers and keep their state.")
    @DeleteMapping(path = "/centers/{id}", produces = MediaType.ALL_VALUE)
    @ResponseStatus(HttpStatus.ACCEPTED)
    void shutDown(@PathVariable UUID id) {
        Center center = centers.find(id).filter(found -> centers.shutDown(id)).orElseThrow(() -> noCenter(id));
        audit.add(Action.CENTER_SHUT_DOWN, center.city());
    }

    @Operation(
            tags = "Centers",
            summary = "Drain a center",
            description =
                    "Its superheroes and backups move to the other centers; then its state is DRAINED. It still serves requests."
                            + " Refused if too few active centers would remain.")
    @ApiResponse(responseCode = "202", description = "Accepted")
    @ApiResponse(responseCode = "409", ref = OpenApiConfiguration.PROBLEM)
    @PostMapping(path = "/centers/{id}/drain", produces = MediaType.ALL_VALUE)
    @ResponseStatus(HttpStatus.ACCEPTED)
    void drainCenter(@PathVariable UUID id) {
        Center center = centers.find(id).orElseThrow(() -> noCenter(id));
        centers.setDrained(center, true);
        audit.add(Action.CENTER_DRAINED, center.city());
    }

    @Operation(tags = "Centers", summary = "Let a drained center take superheroes again")
    @PostMapping(path = "/centers/{id}/resume", produces = MediaType.ALL_VALUE)
    @ResponseStatus(HttpStatus.ACCEPTED)
    void resumeCenter(@PathVariable UUID id) {
        Center center = centers.find(id).orElseThrow(() -> noCenter(id));
        centers.setDrained(center, false);
        audit.add(Action.CENTER_RESUMED, center.city());
    }

    private static ResponseStatusException noCenter(UUID id) {
        return new ResponseStatusException(HttpStatus.NOT_FOUND, "There is no center " + id);
    }

    /**
     * Key figures of the cluster.
     *
     * @param backupsSafe whether no superhero lacks a backup; a backup that no center is left to hold is not missing
     * @param turnsPerSecond the rate of the last few seconds
     * @param lastTakeover the last time that superheroes continued at another center
     */
    record Summary(
            long heroes,
            int centers,
            boolean backupsSafe,
            double turnsPerSecond,
            @Nullable Takeover lastTakeover) {}
}
