package shop;

import io.pharos.spring.PharosTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class WebService {
    private final PharosTemplate pharos;

    WebService(PharosTemplate pharos) {
        this.pharos = pharos;
    }

    public static void main(String[] args) {
        SpringApplication.run(WebService.class, args);
    }

    @PostMapping("/orders")
    void place(@RequestBody Order order) {
        pharos.send("orders", order);
    }
}
