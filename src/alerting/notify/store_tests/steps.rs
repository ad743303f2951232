//! Steps over the real store: the leader is lost at each of them, and a card ends them on all nodes.

use super::*;
use crate::{
    content::link::{PURPOSE, Signer},
    record::handling::{self, Act, ActionRequest, Handling, Person},
    secret::Seal as _,
    testing::PlainSeal,
};
use serde_json::Value;
use watchkeep_base::redact::Secret;
use watchkeep_channel::{
    callback::{self, AlertRef, CallbackEvent},
    message::Item,
    testing::services::{StandIn, telegram},
};
use watchkeep_model::{
    cluster::{ClusterMeta, FEATURE_LEVEL},
    spec,
};
use watchkeep_store::command::Precondition;

/// The last one waits until the test has it due.
const STEPS: [(&str, &str); 3] = [("lead", "3s"), ("boss", "3s"), ("chief", "1h")];
/// The secret that the bot's webhook was registered with.
const PRESSES: &str = "known-to-the-bot";

async fn write(store: &Store, preconditions: Vec<Precondition>, changes: Vec<Change>) {
    let actor = "test".to_owned();
    let at = UnixMs(now_unix_ms());
    let command =
        Command { request: rand(), actor, why: String::new(), at, preconditions, changes };
    store.write(command, PATIENCE).await.unwrap();
}

fn card(bot: &StandIn) -> Value {
    json!({"type": "telegram", "url": bot.url(""), "chat": telegram::CHAT.to_string(),
        "token_secret": "token", "callback_secret": "presses", "picture": false})
}

/// Alerts escalate from `ops` to `lead`, to `boss`, who has a card, and to `chief`.
async fn declare_steps(three: &Three, bot: &StandIn) {
    let put = |kind, name: &str, spec| Change::Put {
        kind,
        name: name.parse().unwrap(),
        labels: Labels::new(),
        spec,
    };
    let inbox = |name: &str| {
        let url = format!("{}/hook/{name}", three.inbox.url());
        put(Kind::Channel, name, json!({"type": "webhook", "url": url}))
    };
    let receiver = |name: &str| put(Kind::Receiver, name, json!({"channels": [name]}));
    let steps = STEPS.map(|(receiver, after)| json!({"after": after, "receiver": receiver}));
    let line = json!({"receiver": "ops", "steps": steps});
    let allow = [three.inbox.addr.to_string(), bot.addr.to_string()];
    let settings = json!({"outgoing": {"allow": allow}, "public_url": "https://wk.example"});
    let meta = ClusterMeta {
        cluster_id: "c".into(),
        name: "lab".into(),
        formed: UnixMs(0),
        feature_level: FEATURE_LEVEL,
        settled: None,
        usage: None,
    };
    let meta = serde_json::to_vec(&meta).unwrap().into();
    let changes = vec![
        Change::PutRow(Space::Cluster, "meta".into(), meta),
        put(Kind::Settings, "default", settings),
        put(Kind::Secret, "token", json!({})),
        put(Kind::Secret, "presses", json!({})),
        inbox("lead"),
        inbox("chief"),
        put(Kind::Channel, "boss", card(bot)),
        receiver("lead"),
        receiver("boss"),
        receiver("chief"),
        put(Kind::Policy, "all", json!({"receiver": "ops", "lines": [line]})),
    ];
    let store = &three.stores[0];
    write(store, Vec::new(), changes).await;
    for (name, value) in [("token", telegram::TOKEN), ("presses", PRESSES)] {
        let value = Secret::new(value.to_owned());
        let (exists, value) = three.notifiers[0].secrets.put(name, &value, "ann").unwrap();
        write(store, vec![exists], vec![value]).await;
    }
}

impl Three {
    /// Another one leads from now on.
    async fn lose(&self, leader: usize) -> usize {
        self.isolate(leader);
        let next = self.leader(Some(leader)).await;
        self.network.heal();
        next
    }

    /// When the next step is due, as node `n` knows it.
    fn next_step(&self, n: usize) -> Option<Bytes> {
        let rows = self.stores[n].rows(Space::Step, &[], 10).unwrap();
        rows.into_iter().map(|(key, ..)| key).next()
    }
}

/// The alert that the only button of a card takes, and who has pressed it.
fn pressed(bot: &StandIn) -> (Item, Person) {
    let shown = bot.shown().remove(0);
    let held = &shown["reply_markup"]["inline_keyboard"][0][0]["callback_data"];
    let press = json!({"callback_query":
        {"id": "q1", "data": held, "from": {"id": 42, "first_name": "Ann"}}});
    let shows = ("x-telegram-bot-api-secret-token".parse().unwrap(), PRESSES.parse().unwrap());
    let headers = std::iter::once::<(reqwest::header::HeaderName, _)>(shows).collect();
    let body = press.to_string();
    let now = UnixMs(now_unix_ms());
    let call = callback::CallbackRequest { url: "", headers: &headers, body: body.as_bytes(), now };
    let channel: spec::Channel = serde_json::from_value(card(bot)).unwrap();
    let Ok(CallbackEvent::Acknowledged(taken)) = callback::parse_callback(&channel, PRESSES, &call)
    else {
        panic!("the button is not understood: {press}")
    };
    let AlertRef::Ticket(ticket) = taken.alert else { panic!("{taken:?}") };
    let ticket = Signer::new(PlainSeal.derive(PURPOSE)).read(&ticket).unwrap();
    let (id, name) = taken.by.unwrap();
    (ticket.item, Person { id, name })
}

/// The next step is due now.
async fn hurry(store: &Store) {
    let (key, _, row) = store.rows(Space::Step, &[], 1).unwrap().remove(0);
    let now = [&now_unix_ms().to_be_bytes()[..], &key[8..]].concat();
    let changes =
        vec![Change::DeleteRow(Space::Step, key), Change::PutRow(Space::Step, now.into(), row)];
    write(store, Vec::new(), changes).await;
}

async fn take(store: &Store, item: Item, by: Person) {
    let alert = item.fingerprint;
    let at = UnixMs(now_unix_ms());
    store.barrier(PATIENCE).await.unwrap();
    let firing = handling::firing(store, alert, UnixMs(0)).unwrap();
    let mut handling = Handling::of(None, firing, at);
    let act = Act { by, at, request: ActionRequest::Take { over: false }, text: String::new() };
    assert_eq!(handling.act(&act), Ok(true));
    let (condition, change) = handling.write(alert, None);
    write(store, vec![condition], vec![change]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledging_the_card_of_the_third_step_ends_the_escalation_on_all_nodes() {
    let three = Three::start().await;
    let bot = telegram::start().await;
    declare_steps(&three, &bot).await;
    let mut leader = three.leader(None).await;
    assert_eq!(three.post(leader, &[("X", "firing", 1_000)]).await, 200);
    for n_sent in 1..=2 {
        ended(&three.notifiers[leader], n_sent).await;
        leader = three.lose(leader).await;
    }
    ended(&three.notifiers[leader], 3).await;
    let planned = three.next_step(leader).expect("a fourth step");
    let (item, ann) = pressed(&bot);
    take(&three.stores[leader], item, ann).await;
    hurry(&three.stores[leader]).await;
    three.lose(leader).await;
    for n in 0..3 {
        let holder = || handling::holder(&three.stores[n], item.fingerprint, UnixMs(0)).unwrap();
        let is_delayed = || three.next_step(n).is_some_and(|next| next > planned);
        let has_ann = || holder().is_some_and(|holder| holder.person.name == "Ann");
        eventually("each node to know who has it", || has_ann() && is_delayed()).await;
    }
    let notified: Vec<String> = three.inbox.messages(0).into_iter().map(|it| it.receiver).collect();
    assert_eq!((notified, bot.shown().len()), (vec!["ops".to_owned(), "lead".to_owned()], 1));
    three.stop().await;
}
