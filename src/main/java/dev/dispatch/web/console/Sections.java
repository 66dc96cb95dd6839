package dev.dispatch.web.console;

import dev.dispatch.cluster.AloneCheck;
import dev.dispatch.cluster.BackupSafety;
import dev.dispatch.cluster.Centers;
import dev.dispatch.feed.EventFeed;
import dev.dispatch.history.History;
import dev.dispatch.registry.PlannedTerminations;
import dev.dispatch.registry.WorkerRegistry;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.store.EndedHeroes;
import dev.dispatch.store.StoreStatus;
import dev.dispatch.superhero.TurnRules;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Queries and renders the sections of pages. Each {@link Section} reads its content from the components of this record. */
@Component
public record Sections(
        Centers centers,
        BackupSafety backups,
        AloneCheck alone,
        History history,
        WorkerRegistry registry,
        PlannedTerminations terminations,
        EventFeed feed,
        TurnRules rules,
        StoreStatus store,
        EndedHeroes ended,
        DispatchProperties properties,
        InstantSource clusterClock,
        TemplateRenderer templates) {
    private static final TemplateFunctions FUNCTIONS = new TemplateFunctions();

    /** The HTML of a section, the same for every user: it holds no token. Equal models have the same HTML. */
    public String render(Section section, Map<String, Object> model) {
        return templates.render("sections/" + section.id(), model);
    }

    /** The HTML of the notice that a section is out of date. */
    public String late(Section section) {
        return templates.render("sections/late", Map.of("section", section.id()));
    }

    /** The model that the template of a section needs. */
    public Map<String, Object> model(Section section) {
        Map<String, Object> model = new HashMap<>(section.content().apply(this));
        model.put(section.id() + "Topic", section.topic());
        model.put("fn", FUNCTIONS);
        model.put("curl", new CurlCommand(centers.self().url(), properties.isLoginRequired()));
        model.put("grace", PlannedTerminations.GRACE.toSeconds());
        return model;
    }
}
