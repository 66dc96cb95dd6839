package dev.dispatch.center.superhero.page;

import dev.dispatch.center.cluster.BackupSafety;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.feed.EventFeed;
import dev.dispatch.center.superhero.HeroCounter;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.page.history.History;
import dev.dispatch.center.superhero.page.history.Readings;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.superhero.registry.Terminations;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.settings.DispatchProperties;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.springframework.stereotype.Component;

/**
 * Reads the data of a {@link Section}, and renders it as HTML. The components of this record are the sources from which
 * sections read.
 */
@Component
public record Sections(
        Centers centers,
        BackupSafety backups,
        ClusterMember member,
        HeroCounter counter,
        History history,
        Readings readings,

        HeroRegistry registry,
        Terminations terminations,
        EventFeed feed,
        TurnRules rules,

        DispatchProperties properties,
        InstantSource clock,
        TemplateRenderer templates) {
    private static final TemplateFunctions FUNCTIONS = new TemplateFunctions();

    /** The model that the template of a section needs. */
    public Map<String, Object> model(Section section) {
        Map<String, Object> model = new HashMap<>(section.content().apply(this));
        model.put(section.id() + "Topic", section.topic());
        model.put("fn", FUNCTIONS);
        model.put("curl", new CurlCommand(centers.self().url(), properties.isLoginRequired()));
        model.put("grace", Terminations.GRACE.toSeconds());
        return model;
    }

    /** The HTML of a section, the same for every user: it holds no token. Equal models have the same HTML. */
    public String render(Section section, Map<String, Object> model) {
        return templates.render("sections/" + section.id(), model);
    }

    /** The HTML of the notice that a section is out of date. */
    public String late(Section section) {
        return templates.render("sections/late", Map.of("section", section.id()));
    }
}
