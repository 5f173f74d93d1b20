package io.pharos.spring;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.consumer.ListenerErrorHandler;
import io.pharos.client.message.ReceivedMessage;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a singleton bean the consumer of a group. Returning acknowledges the message. Throwing has it retried,
 * and after the last retry it becomes a dead letter that names the exception.
 *
 * <p>One parameter may be the payload: a {@code String}, a {@code byte[]}, any type that the {@link PharosMessageConverter}
 * reads, or Spring's {@code Message} of such a type. {@code @Valid} validates it. Other parameters take the
 * {@link ReceivedMessage}, a {@code @Header} (see {@link PharosHeaders}) or all {@code @Headers}. In a batch listener, each
 * is a {@code List} of these. With an {@link Acknowledgment} parameter, returning does not acknowledge.
 *
 * <p>A return value is sent to the topics of {@code @SendTo}, or else as the reply to a request. The results of an
 * {@link #ordered} listener, or of a group with order per key, keep their order.
 *
 * <p>Text attributes may contain {@code ${...}} placeholders and <code>#{...}</code> expressions. An empty one takes its
 * value from {@code pharos.listener.*}.
 *
 * <p>A dead letter has no cause if the broker refuses the larger copy.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface PharosListener {
    /** The topics. An entry may hold several, separated by commas. */
    String[] topics();

    /** The consumer group. Each listener of an application needs its own. */
    String group();

    /** Receives only the messages with one of these tags, written {@code "paid || refunded"}. */
    String tags() default "";

    /** Receives only the messages whose properties match this SQL92 expression. It cannot be combined with tags. */
    String filter() default "";

    /** Delivers the messages of each queue in order. A failing message holds up its queue until its last retry. */
    boolean ordered() default false;

    /**
     * Consumes by pop, so that any number of application instances can share a queue. A listener whose group has keys or
     * {@code pop.broadcast} when it starts pops without this setting.
     */
    boolean pop() default false;

    /** Every instance receives every message. A message is skipped after its last retry, without a dead letter. */
    boolean broadcast() default false;

    /**
     * Passes several messages in one call. If the call fails, or one message cannot be converted, they are delivered
     * again one by one. Only a message that fails alone uses up a retry.
     */
    boolean batch() default false;

    /** The maximum number of messages in a batch: up to 10,000, or up to 32 with {@link #pop}. */
    String maxBatchSize() default "";

    /** The number of threads that call the method. */
    String concurrency() default "";

    /**
     * How many calls of a method with an {@link Acknowledgment} may be unacknowledged. Further messages wait. By default, it
     * starts at four times the {@link #concurrency}, and grows for a method that collects calls before it acknowledges.
     */
    String maxUnacknowledged() default "";

    /** The number of retries before a message becomes a dead letter. */
    String maxRetries() default "";

    /** The delay of a retry, such as {@code "5s"}. */
    String retryDelay() default "";

    /** Makes the {@link #retryDelay} double with each retry, up to this duration. */
    String maxRetryDelay() default "";

    /** Exceptions, or causes of exceptions, that make a message a dead letter without a retry. They add to the property. */
    Class<? extends Throwable>[] deadLetterOn() default {};

    /** The name of a {@link ListenerErrorHandler} bean. */
    String errorHandler() default "";

    /**
     * The time for a call and its acknowledgment, such as {@code "30s"}. A longer call is interrupted, and is retried. The wait
     * for an {@code @Async} executor does not count.
     */
    String timeout() default "";

    /** Where to start without a stored offset: {@code earliest}, {@code latest}, or a time such as {@code 2030-01-31T00:00:00Z}. */
    String startFrom() default "";

    /** A name in {@code pharos.connections.*}, for another cluster or other credentials. */
    String connection() default "";

    /** Whether the listener starts with the application. Otherwise, start it in the {@link PharosListenerRegistry}. */
    String autoStartup() default "";
}
