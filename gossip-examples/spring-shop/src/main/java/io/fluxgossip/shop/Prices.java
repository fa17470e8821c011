package io.fluxgossip.shop;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/** Prices in a slow database that all instances share: a folder on this machine. */
@Service
class Prices {

    private static final long SLOW_MILLIS = 300;

    private final Path database;

    Prices(@Value("${shop.database}") Path database) {
        this.database = database;
    }

    /** Reads a price, which takes 300 ms unless this instance has cached it. */
    @Cacheable("prices")
    public String of(String article) {
        try {
            new CountDownLatch(1).await(SLOW_MILLIS, TimeUnit.MILLISECONDS);
            return Files.readString(database.resolve(article));
        } catch (NoSuchFileException unknown) {
            return "2.50";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the shop closes", closing);
        }
    }

    /** Stores a price, and evicts it from the caches of all instances. */
    @CacheEvict(cacheNames = "prices", key = "#article")
    public void change(String article, String price) {
        try {
            Files.createDirectories(database);
            Files.writeString(database.resolve(article), price);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
