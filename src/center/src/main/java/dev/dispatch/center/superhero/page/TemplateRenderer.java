package dev.dispatch.center.superhero.page;

import java.util.Locale;
import java.util.Map;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;
import org.springframework.util.ConcurrentLruCache;
import org.thymeleaf.ITemplateEngine;
import org.thymeleaf.context.Context;
import org.thymeleaf.spring6.expression.ThymeleafEvaluationContext;

/** Renders templates to strings, without a request. Thread-safe. */
@Component
class TemplateRenderer {
    /** Some 6 MB. */
    private static final int CACHED_ROWS = 5_000;

    private final ITemplateEngine engine;
    private final ApplicationContext application;
    private final ConcurrentLruCache<HeroTable.Row, String> rows = new ConcurrentLruCache<>(CACHED_ROWS, this::render);

    TemplateRenderer(ITemplateEngine engine, ApplicationContext application) {
        this.engine = engine;
        this.application = application;
    }

    String render(String template, Map<String, Object> model) {
        Context context = new Context(Locale.ENGLISH, model);
        // Shares a cache of property lookups, unlike Thymeleaf's default context. Not thread-safe, so each call creates
        // one
        context.setVariable(
                ThymeleafEvaluationContext.THYMELEAF_EVALUATION_CONTEXT_CONTEXT_VARIABLE_NAME,
                new ThymeleafEvaluationContext(application, null));
        return engine.process(template, context);
    }

    /**
     * The HTML of a row of the table, which calls this. Rows are cached, because most of them are the same at the next
     * refresh.
     */
    public String html(HeroTable.Row row) {
        // a planned termination can list hundreds of names, too many for the key of a cache
        return row.ending() == null ? rows.get(row) : render(row);
    }

    private String render(HeroTable.Row row) {
        return render("hero-row", Map.of("row", row, "fn", new TemplateFunctions()));
    }
}
