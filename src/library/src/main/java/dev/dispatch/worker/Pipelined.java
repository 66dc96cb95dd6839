package dev.dispatch.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets the workers of a {@link Receiver} bean handle their waiting messages back to back, without a wait for the
 * backups in between. Put it on the class, or on the {@code @Bean} method. It helps a busy worker whose
 * {@link Receiver#receive} takes less than about 5 ms.
 *
 * <p>Each message still changes the state exactly once, in order, and each {@link Workers#call} gets the state after
 * its own message. But {@code receive} can run ahead of the committed state, by up to 128 messages or about 10 ms:
 *
 * <ul>
 *   <li>A crash can repeat the side effects of several messages, such as 1, 2, 3, 1, 2, 3. Pass {@link Turn#id} as an
 *       idempotency key.
 *   <li>{@link Workers#find} in {@code receive} can miss the changes of the last messages. Use the state that
 *       {@code receive} gets.
 *   <li>{@link Workers#terminate} can make dead letters of several messages whose {@code receive} has run. An operator
 *       can also discard a message whose {@code receive} has run.
 * </ul>
 *
 * <p>A worker handles its messages one by one while the kind has a {@code rate}, and shortly after a crash.
 *
 * <p>If a message crashes its instance, it can take one more crash than usual until it becomes a dead letter.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Pipelined {}
