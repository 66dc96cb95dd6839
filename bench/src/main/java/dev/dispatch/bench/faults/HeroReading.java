package dev.dispatch.bench.faults;

import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Superhero.Activity;
import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A hero as the API showed it.
 *
 * @param at when the answer arrived
 */
record HeroReading(WorkerSnapshot hero, Instant at) {

    static HeroReading of(JsonNode json) {
        Superhero state = new Superhero(
                json.path("health").asInt(),
                Activity.valueOf(json.path("activity").asString()),
                json.path("fightsWon").asInt(),
                json.path("fightsLost").asInt(),
                json.path("rests").asInt());
        WorkerSnapshot hero = new WorkerSnapshot(
                json.path("name").asString(),
                state,
                millis(json.path("enlistedAt")),
                json.path("turns").asInt(),
                millis(json.path("nextTurnAt")),
                0,
                null);
        return new HeroReading(hero, Instant.now());
    }

    /**
     * The heroes of a query by name, read page by page.
     *
     * @param query such as {@code sort=name,asc}
     * @param step 1 for all pages, 10 for every tenth one
     */
    static Map<String, HeroReading> census(Http http, Node center, String query, int step) {
        Map<String, HeroReading> heroes = new HashMap<>();
        int pages = 1;
        for (int page = 0; page < pages; page += step) {
            JsonNode answer = http.json(center.uri("/api/heroes?%s&size=500&page=%d".formatted(query, page)));
            answer.path("content").forEach(json -> {
                HeroReading hero = of(json);
                heroes.put(hero.hero().name(), hero);
            });
            pages = answer.path("page").path("totalPages").asInt();
        }
        return heroes;
    }

    private static long millis(JsonNode time) {
        return Instant.parse(time.asString()).toEpochMilli();
    }

    boolean isOverdueBy(Duration time) {
        return hero.nextTurnAt() < at.minus(time).toEpochMilli();
    }

    /** Whether its deadline fits its turns, and its health and counts are those that a replay of its turns gives. */
    boolean isReplayOf(TurnRules rules) {
        long due = rules.dueAt(hero.enlistedAt(), hero.turns());
        return hero.nextTurnAt() == due
                && (hero.turns() == 0 || !Turn.last(hero, rules, 1).isEmpty());
    }
}
