package io.pharos.store.tier;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WeightedCacheTest {
    private final WeightedCache<String, String> cache = new WeightedCache<>(10);

    @Test
    void unreadNewValuesDisplaceOneThatWasReadOften() {
        cache.put("old", "old", 5);
        for (int i = 0; i < 10; i++) {
            assertThat(cache.get("old")).isNotNull();
        }

        cache.put("first", "first", 4);
        cache.put("second", "second", 4);

        assertThat(cache.get("old")).isNull();
        assertThat(cache.get("first")).isNotNull();
        assertThat(cache.get("second")).isNotNull();
    }

    @Test
    void theNewestValueStaysEvenIfItExceedsTheCapacity() {
        cache.put("small", "small", 1);
        cache.put("large", "large", 11);

        assertThat(cache.get("small")).isNull();
        assertThat(cache.get("large")).isNotNull();
    }
}
