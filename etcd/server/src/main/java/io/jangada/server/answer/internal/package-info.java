// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Gives services their client's stream, for long answers and resets (ADR 10). This is no API, and may change in any release.
 *
 * <p>A member needs only {@code AnswerStream} and {@code ForwardingFlow}. The other classes keep a released use working:
 * {@code ClientPortNegotiator} in gRPC's own server. They splice long answers into the frames below gRPC:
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
