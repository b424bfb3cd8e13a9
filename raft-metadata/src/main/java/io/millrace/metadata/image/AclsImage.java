package io.millrace.metadata.image;

import io.millrace.api.Internal;
import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclFilter;
import io.millrace.protocol.acl.PatternType;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.acl.ResourcePattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * All ACLs, by pattern and principal. The cost of a look-up or a change grows with the logarithm of
 * their number.
 *
 * @param byPattern has no empty maps or lists
 * @param size the number of ACLs
 */
public record AclsImage(
    PersistentMap<ResourcePattern, PersistentMap<Principal, List<Acl>>> byPattern, int size) {
  public static final AclsImage EMPTY = new AclsImage(PersistentMap.empty(), 0);

  /** Makes images equal whatever the order of their changes was. */
  private static final Comparator<Acl> ORDER =
      Comparator.comparing(Acl::permission).thenComparing(Acl::operation).thenComparing(Acl::host);

  public static AclsImage of(Collection<Acl> acls) {
    AclsImage image = EMPTY;
    for (Acl acl : acls) {
      image = image.with(acl);
    }
    return image;
  }

  /** The ACLs with exactly this pattern and this principal. */
  public List<Acl> get(ResourcePattern pattern, Principal principal) {
    return Objects.requireNonNullElse(byPrincipal(pattern).get(principal), List.of());
  }

  public boolean contains(Acl acl) {
    return get(acl.pattern(), acl.principal()).contains(acl);
  }

  /** The patterns with ACLs that apply to a resource, the most specific first. */
  public List<ResourcePattern> patternsOf(Resource resource) {
    List<ResourcePattern> found = new ArrayList<>();
    if (!resource.name().equals(ResourcePattern.EVERY_NAME)
        && byPattern.containsKey(resource.literal())) {
      found.add(resource.literal());
    }
    addPrefixes(resource, found);
    ResourcePattern every = new Resource(resource.type(), ResourcePattern.EVERY_NAME).literal();
    if (byPattern.containsKey(every)) {
      found.add(every);
    }
    return found;
  }

  /**
   * Every prefix of a name sorts before it, and is also a prefix of all keys between the two. So
   * the nearest key shows how long the next prefix can be.
   */
  private void addPrefixes(Resource resource, List<ResourcePattern> found) {
    String rest = resource.name();
    while (!rest.isEmpty()) {
      ResourcePattern nearest = byPattern.floorKey(new Resource(resource.type(), rest).prefixed());
      if (nearest == null
          || nearest.type() != resource.type()
          || nearest.patternType() != PatternType.PREFIXED) {
        return;
      }
      int common = commonLength(rest, nearest.name());
      if (common == nearest.name().length()) {
        found.add(nearest);
        common--;
      }
      rest = rest.substring(0, common);
    }
  }

  private static int commonLength(String one, String other) {
    int length = 0;
    while (length < one.length()
        && length < other.length()
        && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }

  /** The ACLs that a filter selects, ordered by pattern and principal. */
  public List<Acl> find(AclFilter filter) {
    List<Acl> found = new ArrayList<>();
    for (PersistentMap<Principal, List<Acl>> ofPattern : candidates(filter)) {
      for (List<Acl> acls : ofPattern.values()) {
        for (Acl acl : acls) {
          if (filter.matches(acl)) {
            found.add(acl);
          }
        }
      }
    }
    return found;
  }

  private Iterable<PersistentMap<Principal, List<Acl>>> candidates(AclFilter filter) {
    return filter.type() == null || filter.name() == null
        ? byPattern.values()
        : patternsOf(new Resource(filter.type(), filter.name())).stream()
            .sorted()
            .map(this::byPrincipal)
            .toList();
  }

  public AclsImage with(Acl acl) {
    if (contains(acl)) {
      return this;
    }
    List<Acl> acls =
        Stream.concat(get(acl.pattern(), acl.principal()).stream(), Stream.of(acl))
            .sorted(ORDER)
            .toList();
    return new AclsImage(
        byPattern.with(acl.pattern(), byPrincipal(acl.pattern()).with(acl.principal(), acls)),
        size + 1);
  }

  public AclsImage without(Acl acl) {
    if (!contains(acl)) {
      return this;
    }
    List<Acl> acls =
        get(acl.pattern(), acl.principal()).stream().filter(other -> !other.equals(acl)).toList();
    PersistentMap<Principal, List<Acl>> rest =
        acls.isEmpty()
            ? byPrincipal(acl.pattern()).without(acl.principal())
            : byPrincipal(acl.pattern()).with(acl.principal(), acls);
    return new AclsImage(
        rest.isEmpty() ? byPattern.without(acl.pattern()) : byPattern.with(acl.pattern(), rest),
        size - 1);
  }

  /** The ACLs with exactly this pattern. The map is the same object until one of them changes. */
  @Internal
  public PersistentMap<Principal, List<Acl>> byPrincipal(ResourcePattern pattern) {
    return Objects.requireNonNullElse(byPattern.get(pattern), PersistentMap.empty());
  }
}
