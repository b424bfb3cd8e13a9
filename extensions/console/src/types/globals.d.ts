/** The schemas of openapi.yaml. `npm run types` generates them. */
type Api = import("../../target/api").components["schemas"];

type Paged<T> = Api["Page"] & { items: T[] };

type FormEvent = Event & { currentTarget: HTMLFormElement };
