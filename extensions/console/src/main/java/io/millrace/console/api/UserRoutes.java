package io.millrace.console.api;

import io.millrace.client.Admin;
import io.millrace.client.UserDescription;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The users who log in with a password. */
final class UserRoutes {
  record User(String name, Set<String> mechanisms) {}

  record Password(@Nullable String password) {
    @Override
    public String toString() {
      return "Password[hidden]";
    }
  }

  record NewUser(@Nullable String name, @Nullable String password) {
    @Override
    public String toString() {
      return "NewUser[" + name + "]";
    }
  }

  private UserRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/users", UserRoutes::list);
    router.post("/api/v1/users", UserRoutes::add);
    router.put("/api/v1/users/{user}", UserRoutes::setPassword);
    router.delete(
        "/api/v1/users/{user}",
        request -> request.caller().admin().removeUser(request.path("user")));
  }

  private static Page<User> list(Request request) {
    return Page.search(
            request, request.caller().admin().listUsers().join().stream(), UserDescription::name)
        .map(user -> new User(user.name(), user.iterations().keySet()));
  }

  private static CompletableFuture<Void> add(Request request) {
    Admin admin = request.caller().admin();
    List<UserDescription> existing = admin.listUsers().join();
    NewUser user = request.body(NewUser.class);
    String name = Inputs.required("name", user.name());
    if (existing.stream().anyMatch(other -> other.name().equals(name))) {
      throw new HttpException(
          409, "user '" + name + "' exists; choose another name, or set its password");
    }
    return admin.setPassword(name, Inputs.required("password", user.password()));
  }

  private static CompletableFuture<Void> setPassword(Request request) {
    String password = Inputs.required("password", request.body(Password.class).password());
    return request.caller().admin().setPassword(request.path("user"), password);
  }
}
