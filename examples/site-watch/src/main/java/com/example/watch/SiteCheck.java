package com.example.watch;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.stereotype.Component;

@Component
class SiteCheck {
    private static final int TIMEOUT_SECONDS = 5;

    private final HttpClient client = HttpClient.newHttpClient();

    int status(String url) throws IOException, InterruptedException {
        // The timeout of a request ends with the headers, but a site can also stall within its body
        Future<HttpResponse<Void>> response =
                client.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding());
        try {
            return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).statusCode();
        } catch (TimeoutException e) {
            throw new HttpTimeoutException(url + " has not answered in time");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            response.cancel(true); // closes the connection of an unfinished request
        }
    }
}
