package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Calls the API as a script would, and keeps its session cookie. */
final class ApiClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String url;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();

    ApiClient(Console console) {
        this(console.url());
    }

    ApiClient(String url) {
        this.url = url;
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return expect(200, "GET", path, "");
    }

    /** Single quotes in the body stand for double quotes. */
    JsonNode expect(int status, String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response =
                send(method, "/api" + path, body.replace('\'', '"'), "X-Requested-With", "test");
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return JSON.readTree(response.body());
    }

    /** Headers are names and values in turn. */
    HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(ConsoleFixture.TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
