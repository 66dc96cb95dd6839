package com.example.shop;

import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.TransactionTemplate;

/** A program that was written against 732c7881. It must keep working as it is, so never change it. */
@SpringBootApplication
public class Shop {
    record Order(String plan, BigDecimal price, int turns) {
        static Order of(String plan) {
            return new Order(plan, new BigDecimal("1.50"), 0);
        }
    }

    static class OrderWorker implements Worker<Order> {
        @Override
        public Order turn(Order order, Turn turn) {
            switch (order.plan()) {
                case "finish" -> turn.finish();
                case "later" -> turn.next(Duration.ofDays(2));
                case "fail" -> throw new IllegalStateException(turn.name() + " is not paid");
                default -> {}
            }
            return new Order(order.plan(), order.price(), order.turns() + 1);
        }

        @Override
        public Schedule schedule(Order order) {
            return switch (order.plan()) {
                case "every" -> Schedule.every(Duration.ofDays(1));
                case "cron" -> Schedule.cron("0 30 2 * * *", ZoneOffset.UTC);
                case "at" -> Schedule.at(Instant.parse("2020-01-01T00:00:00.000500Z"));
                case "never" -> Schedule.never();
                default -> Schedule.once();
            };
        }
    }

    private final Workers<Order> orders;
    private final TransactionTemplate transaction;

    Shop(Workers<Order> orders, TransactionTemplate transaction) {
        this.orders = orders;
        this.transaction = transaction;
    }

    public static void main(String[] arguments) throws InterruptedException {
        testThreeDays();
        SpringApplication.run(Shop.class, arguments).getBean(Shop.class).trade();
        System.out.println("The shop is open");
    }

    @Bean
    static OrderWorker orders() {
        return new OrderWorker();
    }

    @Bean
    ApplicationRunner firstOrders() {
        return arguments -> System.out.println("Enlisted "
                + orders.enlist(Map.of("Ada", Order.of("never"), "Bob", Order.of("at"), "Cy", Order.of("later"))));
    }

    private static void testThreeDays() {
        var orders = new TestWorkers<>(new OrderWorker(), Order.class, Instant.parse("2027-01-01T00:00:00Z"));
        for (String plan : "at cron every fail finish later never once".split(" ")) {
            orders.enlist(plan, Order.of(plan));
        }
        orders.pass(Duration.ofHours(71));
        System.out.println("Tested "
                + orders.stream()
                        .map(order -> order.name() + "=" + order.state().turns())
                        .sorted()
                        .toList());
    }

    /** Each start gives Ada one more turn, and doubles her price. */
    private void trade() throws InterruptedException {
        int before = turns("Ada");
        orders.resume("Ada");
        orders.put("Dee", Order.of("never"));
        transaction.executeWithoutResult(status -> {
            orders.onCommit().terminate("Ada");
            status.setRollbackOnly();
        });
        transaction.executeWithoutResult(status -> {
            orders.onCommit().run("Ada");
            orders.onCommit().put("Dee", Order.of("finish"));
            orders.onCommit().enlist("Eve", Order.of("never"));
        });
        await(() -> turns("Ada") > before && turns("Bob") > 0 && turns("Cy") > 0);
        await(() -> orders.find("Dee").isEmpty() && orders.terminate("Eve"));
        orders.update("Ada", ada -> new Order(ada.plan(), ada.price().add(ada.price()), ada.turns()));
        orders.pause("Ada");
        System.out.println("Orders " + orders.stream().map(Shop::describe).sorted().toList());
    }

    private int turns(String name) {
        return orders.find(name).orElseThrow().state().turns();
    }

    private static String describe(Status<Order> order) {
        String next = order.paused() ? "paused" : order.nextTurn() == null ? "asleep" : "scheduled";
        return "%s %s %s %s".formatted(order.name(), order.state().turns(), order.state().price(), next);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(50);
        }
    }
}
