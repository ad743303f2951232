package shop;

import java.io.FileInputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import com.sun.management.UnixOperatingSystemMXBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service that leaks on request. All of its metrics are Spring Boot's own. */
@SpringBootApplication
@RestController
public class Shop {
    private final DataSource database;
    private final List<Object> leaked = new CopyOnWriteArrayList<>();
    private volatile boolean isBroken;

    Shop(DataSource database) {
        this.database = database;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @GetMapping("/orders")
    ResponseEntity<Void> orders() throws Exception {
        database.getConnection().close();
        return ResponseEntity.status(isBroken ? 500 : 200).build();
    }

    @GetMapping("/break")
    void breakOrders() {
        isBroken = true;
    }

    /** Fills the old generation. The young one stays free, so the service goes on. */
    @GetMapping("/leak/memory")
    void leakMemory() {
        MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("Tenured Gen")).findFirst().orElseThrow();
        for (System.gc(); old.getUsage().getUsed() < old.getUsage().getMax() * 0.95; System.gc()) {
            leaked.add(new byte[(int) (old.getUsage().getMax() - old.getUsage().getUsed()) / 4]);
        }
    }

    @GetMapping("/leak/connection")
    void leakConnection() throws Exception {
        leaked.add(database.getConnection());
    }

    @GetMapping("/leak/files")
    void leakFiles() throws Exception {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        while (system.getOpenFileDescriptorCount() < system.getMaxFileDescriptorCount() * 0.9) {
            leaked.add(new FileInputStream("/dev/null"));
        }
    }

    @GetMapping("/collect")
    void collect() {
        System.gc();
    }

    @GetMapping("/repair")
    void repair() throws Exception {
        isBroken = false;
        for (Object it : leaked) {
            if (it instanceof AutoCloseable open) {
                open.close();
            }
        }
        leaked.clear();
    }
}
