package com.example.patterns;

import java.time.OffsetDateTime;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Changes {@link FarReminders}. Each answer says whether the request has changed a reminder. */
@RestController
class FarReminderController {
    private final FarReminders reminders;

    FarReminderController(FarReminders reminders) {
        this.reminders = reminders;
    }

    @PostMapping("/far-reminders/{id}")
    boolean add(
            @PathVariable long id,
            @RequestParam String user,
            @RequestParam String text,
            @RequestParam OffsetDateTime at) {
        return reminders.add(id, user, text, at.toInstant());
    }

    @PostMapping("/far-reminders/{id}/move")
    boolean move(@PathVariable long id, @RequestParam OffsetDateTime to) {
        return reminders.move(id, to.toInstant());
    }

    @PostMapping("/far-reminders/{id}/cancel")
    boolean cancel(@PathVariable long id) {
        return reminders.cancel(id);
    }
}
