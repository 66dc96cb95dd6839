package dev.dispatch.center.feed;

/** The event that a split may have ended: this center has rejoined the others, or another center has joined. */
record SidesMerged() {}
