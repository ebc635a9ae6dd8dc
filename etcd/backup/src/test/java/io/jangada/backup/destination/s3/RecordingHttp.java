// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/** An HTTP client without a socket. The SDK creates this class by name for STS, so the script is static. */
public final class RecordingHttp
        implements
            SdkHttpService,
            SdkHttpClient,
            SdkHttpClient.Builder<RecordingHttp> {
    static final AtomicReference<Function<Request, Response>> SCRIPT = new AtomicReference<>();

    record Request(SdkHttpRequest head, String body) {
        String method() {
            return head.method().name();
        }

        String header(String name) {
            return head.firstMatchingHeader(name).orElse("");
        }

        boolean has(String parameter) {
            return head.rawQueryParameters().containsKey(parameter);
        }
    }

    record Response(int status, String body) {
        static Response error(int status, String code) {
            return new Response(status, "<Error><Code>" + code + "</Code></Error>");
        }

        static Response listing(String... keys) {
            return new Response(200,
                    Stream.of(keys)
                            .map("<Contents><Key>%s</Key><Size>1</Size></Contents>"::formatted)
                            .collect(joining("",
                                    "<ListBucketResult><IsTruncated>false</IsTruncated>",
                                    "</ListBucketResult>")));
        }
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return this;
    }

    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap ignored) {
        return this;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                byte[] body = request.contentStreamProvider().orElse(InputStream::nullInputStream)
                        .newStream().readNBytes(1 << 20);
                Response response = Objects.requireNonNull(SCRIPT.get())
                        .apply(new Request(request.httpRequest(), new String(body, UTF_8)));
                return HttpExecuteResponse.builder()
                        .response(SdkHttpResponse.builder().statusCode(response.status())
                                .putHeader("Content-Length",
                                        Integer.toString(response.body().length()))
                                .build())
                        .responseBody(AbortableInputStream
                                .create(new ByteArrayInputStream(response.body().getBytes(UTF_8))))
                        .build();
            }

            @Override
            public void abort() {}
        };
    }

    @Override
    public void close() {}
}
