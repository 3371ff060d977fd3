package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Uses the ordinary {@link HttpSession}, which {@link AittaSessionRepository} stores. */
@RestController
class Sessions {
  record Visitor(String user, String language) {}

  /** Changes the id, so that an id that an attacker has planted is never logged in. */
  @PostMapping("/session")
  void logIn(@RequestParam String user, HttpServletRequest request) {
    if (request.getSession(false) != null) {
      request.changeSessionId();
    }
    request.getSession().setAttribute("user", user);
  }

  @GetMapping("/session")
  Visitor get(HttpServletRequest request) {
    HttpSession session = existing(request);
    return new Visitor(
        (String) session.getAttribute("user"), (String) session.getAttribute("language"));
  }

  @PutMapping("/session/language/{language}")
  void setLanguage(@PathVariable String language, HttpServletRequest request) {
    existing(request).setAttribute("language", language);
  }

  @DeleteMapping("/session")
  void logOut(HttpServletRequest request) {
    existing(request).invalidate();
  }

  private static HttpSession existing(HttpServletRequest request) {
    HttpSession session = request.getSession(false);
    if (session == null) {
      throw new ResponseStatusException(HttpStatus.UNAUTHORIZED);
    }
    return session;
  }
}
