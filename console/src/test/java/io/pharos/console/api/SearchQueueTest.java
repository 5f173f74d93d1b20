package io.pharos.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class SearchQueueTest {
    @Test
    void teamsTakeTurns() throws InterruptedException {
        Semaphore shared = new Semaphore(0, true);
        Map<String, SearchQueue> teams = Map.of("shop", new SearchQueue(shared), "bank", new SearchQueue(shared));
        List<String> served = new CopyOnWriteArrayList<>();
        List<Thread> searches = new ArrayList<>();
        for (String team : List.of("shop", "shop", "shop", "bank")) {
            Thread search = new Thread(() -> teams.get(team).run(() -> served.add(team)));
            searches.add(search);
            search.start();
            await().until(() -> search.getState() == Thread.State.TIMED_WAITING);
        }

        shared.release();
        for (Thread search : searches) {
            search.join();
        }
        assertThat(served).containsExactly("shop", "bank", "shop", "shop");
    }
}
