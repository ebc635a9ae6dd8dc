// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Splices long answers into HTTP/2 streams, below gRPC (ADR 10). This is no API, and may change in any release.
 *
 * <ol>
 * <li>{@code LongAnswerWriter} sees gRPC write a placeholder. Only the prefix goes on, with the length of the true answer.
 * <li>{@code SplicingFlow} receives that prefix, and so learns the stream. It holds back the trailers that gRPC writes next.
 * <li>{@code AnswerBody} writes the answer part by part, and then the trailers.
 * </ol>
 *
 * <p>These steps rely on behaviour that gRPC and Netty do not promise. {@code GrpcAssumptionsTest} names and checks each assumption.
 */
@NullMarked
package io.jangada.server.answer.internal;

import org.jspecify.annotations.NullMarked;
