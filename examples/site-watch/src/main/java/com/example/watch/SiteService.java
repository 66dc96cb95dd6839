package com.example.watch;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Keeps the sites in a table. A row and its worker are added and removed together, even if an instance is killed. */
@Service
class SiteService {
    private final JdbcClient jdbc;
    private final Workers<Site> workers;

    SiteService(JdbcClient jdbc, Workers<Site> workers) {
        this.jdbc = jdbc;
        this.workers = workers;
    }

    /** Returns false if the name is taken. */
    @Transactional
    boolean watch(String name, String url) {
        int added = jdbc.sql("INSERT INTO sites (name, url) VALUES (?, ?) ON CONFLICT DO NOTHING")
                .params(name, url)
                .update();
        if (added == 0) {
            if (workers.find(name).isPresent()) {
                return false;
            }
            // An operator has terminated the worker in the console, which leaves its row
            jdbc.sql("UPDATE sites SET url = ? WHERE name = ?")
                    .params(url, name)
                    .update();
        }
        workers.onCommit().put(name, new Site(url, 0, "Not checked yet"));
        return true;
    }

    @Transactional
    void forget(String name) {
        if (jdbc.sql("DELETE FROM sites WHERE name = ?").param(name).update() > 0) {
            workers.onCommit().terminate(name);
        }
    }

    /** A new site is missing for some milliseconds after its commit. */
    List<Status<Site>> all() {
        return jdbc.sql("SELECT name FROM sites ORDER BY name").query(String.class).list().stream()
                .flatMap(name -> workers.find(name).stream())
                .toList();
    }
}
