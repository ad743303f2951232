package app;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** App spring HOST PORT: an application as scripts/applications describes it. */
@SpringBootApplication
@RestController
public class App {
    public static void main(String[] args) {
        SpringApplication.run(App.class, "--server.address=" + args[1], "--server.port=" + args[2],
            "--management.endpoints.web.exposure.include=prometheus", "--logging.level.root=warn");
    }

    @GetMapping({"/items", "/orders", "/health"})
    ResponseEntity<Void> respond(@RequestParam("status") int status) {
        return ResponseEntity.status(status).build();
    }
}
