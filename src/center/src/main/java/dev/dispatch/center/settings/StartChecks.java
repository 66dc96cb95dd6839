package dev.dispatch.center.settings;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.ListenAddress;

/** Refuses the start of a center whose address does not fit its other settings. */
public final class StartChecks {

    private StartChecks() {}

    public static void run(DispatchProperties properties, CenterProperties settings) {
        ListenAddress.requireUsable(properties);
        requireChoiceOfStore(properties);
        HttpAddress.requireFree(settings, ListenAddress.bindAddress(properties));
    }

    /** The default store is a file, which centers on other machines cannot share. */
    private static void requireChoiceOfStore(DispatchProperties properties) {
        boolean isChosen =
                properties.store().url() != null || properties.store().type() != null;
        if (!isChosen && !ListenAddress.bindAddress(properties).isLoopbackAddress()) {
            throw new InvalidSettingsException(
                    "dispatch.bind-address",
                    properties.bindAddress(),
                    "needs a store; set DISPATCH_STORE_URL to a PostgreSQL database, or set DISPATCH_STORE=none"
                            + " if all heroes may be lost when the last center stops");
        }
    }
}
