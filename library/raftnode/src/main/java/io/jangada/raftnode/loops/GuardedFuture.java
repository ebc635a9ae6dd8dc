// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future for the application. Its stages run on the shared thread that completes it, so it {@linkplain Interrupts clears the interrupt
 * flag} before each stage and after the last. The futures that depend on it do the same. Asynchronous stages are their executor's
 * business. Thread-safe.
 *
 * @param <T> the result
 */
public final class GuardedFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    /** A future that ends as {@code source} does. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> source) {
        CompletableFuture<T> guarded = new GuardedFuture<>();
        CompletableFuture<?> _ = source.handle((result, failure) -> failure == null
                ? guarded.complete(result)
                : guarded.completeExceptionally(failure));
        return guarded;
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>();
    }

    @Override
    public boolean complete(T result) {
        boolean isFirst = super.complete(result);
        Interrupts.clear();
        return isFirst;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        boolean isFirst = super.completeExceptionally(failure);
        Interrupts.clear();
        return isFirst;
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> thenApply(
            Function<? super T, ? extends U> stage) {
        return super.thenApply(function(stage));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> stage) {
        return super.thenAccept(consumer(stage));
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable stage) {
        return super.thenRun(runnable(stage));
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> thenCompose(
            Function<? super T, ? extends CompletionStage<U>> stage) {
        return super.thenCompose(function(stage));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> stage) {
        return super.whenComplete(biConsumer(stage));
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> handle(
            BiFunction<? super T, Throwable, ? extends U> stage) {
        return super.handle(biFunction(stage));
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> stage) {
        return super.exceptionally(function(stage));
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(
            Function<Throwable, ? extends CompletionStage<T>> stage) {
        return super.exceptionallyCompose(function(stage));
    }

    @Override
    public <U extends @Nullable Object, V extends @Nullable Object> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other,
            BiFunction<? super T, ? super U, ? extends V> stage) {
        return super.thenCombine(other, biFunction(stage));
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> stage) {
        return super.thenAcceptBoth(other, biConsumer(stage));
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable stage) {
        return super.runAfterBoth(other, runnable(stage));
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> applyToEither(
            CompletionStage<? extends T> other, Function<? super T, U> stage) {
        return super.applyToEither(other, function(stage));
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other,
            Consumer<? super T> stage) {
        return super.acceptEither(other, consumer(stage));
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable stage) {
        return super.runAfterEither(other, runnable(stage));
    }

    private static Runnable runnable(Runnable stage) {
        requireNonNull(stage);
        return () -> {
            Interrupts.clear();
            stage.run();
        };
    }

    private static <A extends @Nullable Object> Consumer<A> consumer(Consumer<A> stage) {
        requireNonNull(stage);
        return value -> {
            Interrupts.clear();
            stage.accept(value);
        };
    }

    private static <A extends @Nullable Object, B extends @Nullable Object> BiConsumer<A, B> biConsumer(
            BiConsumer<A, B> stage) {
        requireNonNull(stage);
        return (first, second) -> {
            Interrupts.clear();
            stage.accept(first, second);
        };
    }

    private static <A extends @Nullable Object, R extends @Nullable Object> Function<A, R> function(
            Function<A, R> stage) {
        requireNonNull(stage);
        return value -> {
            Interrupts.clear();
            return stage.apply(value);
        };
    }

    private static <A extends @Nullable Object, B extends @Nullable Object, R extends @Nullable Object> BiFunction<A, B, R> biFunction(
            BiFunction<A, B, R> stage) {
        requireNonNull(stage);
        return (first, second) -> {
            Interrupts.clear();
            return stage.apply(first, second);
        };
    }
}
