// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lets {@code ClientPortNegotiator} work in gRPC's own server, as in earlier releases. No member runs this code, and it is not API.
 *
 * <p>That server cannot write a message in parts. So these classes splice long answers into the frames below gRPC:
 *
 * <ol>
 * <li>{@code Placeholders} lets the service send a placeholder instead of its answer.
 * <li>{@code LongAnswerWriter} sees gRPC write a placeholder. Only the prefix goes on, with the length of the true answer.
 * <li>{@code SplicingFlow} receives that prefix, and so learns the stream. It holds back the trailers that gRPC writes next.
 * <li>{@code AnswerBody} writes the answer part by part, and then the trailers.
 * </ol>
 *
 * <p>These steps rely on behaviour that gRPC and Netty do not promise. {@code GrpcAssumptionsTest} names and checks each assumption.
 */
@NullMarked
package io.jangada.server.transport.internal.compat;

import org.jspecify.annotations.NullMarked;
