package com.example.heroes;

/** The state of a hero's worker. */
record Hero(int health, int won, int lost, String news) {
    static final int FULL_HEALTH = 100;
    static final Hero NEW = new Hero(FULL_HEALTH, 0, 0, "Has arrived");

    Hero rest(int points) {
        return new Hero(Math.min(FULL_HEALTH, health + points), won, lost, "Is resting");
    }

    Hero win() {
        return new Hero(health, won + 1, lost, "Won a fight");
    }

    Hero lose(int points) {
        return new Hero(Math.max(0, health - points), won, lost + 1, "Lost a fight");
    }
}
