// Generated from tests/golden/openapi.json by `npm run types`. Do not edit.
export interface paths {
    "/-/healthy": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The process is alive. */
        get: operations["healthy"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/-/ready": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The node can do its work: formed, and a leader is known. */
        get: operations["ready"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/ack": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Asks whether to take the alert of a message. Changes nothing. */
        get: operations["ack_page"];
        put?: never;
        /** Takes the alert of a message for whoever was told, or silences it for a while. */
        post: operations["ack"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/alerts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy alertmanager, read-only. */
        get: operations["alertmanager_get_api_v2_alerts"];
        put?: never;
        /** Fire or end alerts (API v2). */
        post: operations["alertmanager_post_alerts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/silence/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A silence as an Alertmanager has it. */
        get: operations["alertmanager_get_silence"];
        put?: never;
        post?: never;
        /** End a silence (API v2). */
        delete: operations["alertmanager_delete_silence"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/silences": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Silences as an Alertmanager has them. */
        get: operations["alertmanager_get_silences"];
        put?: never;
        /** Make or change a silence (API v2). */
        post: operations["alertmanager_post_silence"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/label/{name}/values": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_label_name_values"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alert-history": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Changes of alert states, newest first. Kept for 30 days, and at most 50,000 of them. */
        get: operations["alert_history"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Alerts: what needs a person first, the most severe of it at the top. */
        get: operations["alerts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/why": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Why somebody was notified of an alert at some time, or nobody, from what is kept: the history of
         *     alert states, silences, routes and receipts.
         */
        post: operations["alert_why"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/{fingerprint}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One alert with its receipts and its timeline; also one that is over, while it is remembered. */
        get: operations["alert"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/{fingerprint}/acknowledge": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Take an alert: it is not repeated to anybody while you have it; its end is told as always. */
        post: operations["acknowledge_alert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/{fingerprint}/assign": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Give an alert to an account or a contact, whoever has it. */
        post: operations["assign_alert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/{fingerprint}/comment": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Say something about an alert, also about one that is over. */
        post: operations["comment_alert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/alerts/{fingerprint}/release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Give an alert back: it is nobody's, and is repeated again. */
        post: operations["release_alert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/apply": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Apply a batch: all or nothing, or with `partial` all that is good. JSON (an object or a list;
         *     `"delete": true` removes, `"if_match": "REVISION"` is refused when the object is not at that
         *     revision any more) or YAML (any number of documents).
         */
        post: operations["apply"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who did, or tried, what: newest first. */
        get: operations["audit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Everything, oldest first, one JSON object a line: first where the chain begins, then the records
         *     as they were written down, each with its hash: SHA-256 over the bytes of the hash before and
         *     the text of `record` exactly as it stands there.
         */
        get: operations["export_audit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit/verify": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Follow the audit of the answering node from its first to its newest record. */
        get: operations["verify_audit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/availability": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** How much of a period the monitors of each project were up, leaving out maintenance. */
        get: operations["availability"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/backups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The backups that are kept, and when the next one is made. */
        get: operations["list_backups"];
        put?: never;
        /** Make a backup now, as the schedule would. It is stored and read back before the response. */
        post: operations["back_up_now"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/bundles/back": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The version that each component would go back to, where there is one. */
        get: operations["ways_back"];
        put?: never;
        /**
         * Run an older version of a component on all nodes, one replica at a time. What newer bundles
         *     bring later is taken as before.
         */
        post: operations["back"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/channels": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List channels.
         * @description One way to reach somebody.
         */
        get: operations["list_channel"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/channels/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of channels. */
        get: operations["read_channel"];
        /** Create or replace one of channels. */
        put: operations["put_channel"];
        post?: never;
        /** Delete one of channels. */
        delete: operations["delete_channel"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/channels/{name}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send a test over one channel, with the other side's answer. Leaves a receipt. */
        post: operations["test_channel"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/codes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What the codes of errors and faults mean. */
        get: operations["list_codes"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/contacts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List contacts.
         * @description A person, with the addresses under which they are reached.
         */
        get: operations["list_contact"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/contacts/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of contacts. */
        get: operations["read_contact"];
        /** Create or replace one of contacts. */
        put: operations["put_contact"];
        post?: never;
        /** Delete one of contacts. */
        delete: operations["delete_contact"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dashboard-list": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Dashboards, own and built-in ones, without their panels. */
        get: operations["dashboard_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dashboards": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List dashboards.
         * @description Graphs of a project, or for everybody (Grafana's classic dashboard model).
         */
        get: operations["list_dashboard"];
        /**
         * Takes over dashboards from another system, or from the centre of this cluster. Those that somebody has
         *     declared here stay as they are.
         */
        put: operations["sync_dashboards"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dashboards/built-in/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One of the dashboards that come with the product. Whoever wants it otherwise declares a copy. */
        get: operations["built_in_dashboard"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dashboards/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of dashboards. */
        get: operations["read_dashboard"];
        /** Create or replace one of dashboards. */
        put: operations["put_dashboard"];
        post?: never;
        /** Delete one of dashboards. */
        delete: operations["delete_dashboard"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/departments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List departments.
         * @description A department: the coarsest dimension.
         */
        get: operations["list_department"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/departments/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of departments. */
        get: operations["read_department"];
        /** Create or replace one of departments. */
        put: operations["put_department"];
        post?: never;
        /** Delete one of departments. */
        delete: operations["delete_department"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dependencies": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List dependencies.
         * @description Monitors whose alerts are held back while the one they depend on is down.
         */
        get: operations["list_dependency"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dependencies/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of dependencies. */
        get: operations["read_dependency"];
        /** Create or replace one of dependencies. */
        put: operations["put_dependency"];
        post?: never;
        /** Delete one of dependencies. */
        delete: operations["delete_dependency"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/drafts/{kind}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One's own draft of an object of this kind. */
        get: operations["draft"];
        /** Keep a draft for 30 days; it takes the place of the one before. At most 64 KiB. */
        put: operations["put_draft"];
        post?: never;
        /** Forget a draft; none is no error. */
        delete: operations["delete_draft"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Changes as they happen (`text/event-stream`; resumes with `Last-Event-ID`).
         * @description While nothing changes, an event `alive` without topics comes every two seconds.
         */
        get: operations["events"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Declared objects as YAML that `apply` takes again; without API tokens, whose secrets nobody
         *     knows.
         */
        get: operations["export"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporter-programs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The exporters in the cluster's bundles. */
        get: operations["exporter_programs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List exporters.
         * @description An exporter out of the bundle, and the hosts that run it.
         */
        get: operations["list_exporter"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporters/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of exporters. */
        get: operations["read_exporter"];
        /** Create or replace one of exporters. */
        put: operations["put_exporter"];
        post?: never;
        /** Delete one of exporters. */
        delete: operations["delete_exporter"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporters/{name}/deployment": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Put an exporter on more hosts: first on a few, then wave by wave, and no further once too many fail. */
        post: operations["deploy"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporters/{name}/deployment/{action}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Stop a deployment, go on with it, or undo it. */
        post: operations["steer"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/exporters/{name}/renewal/{action}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Stop a newer version on its way to hosts, go on with it, or take it back from all of them. */
        post: operations["steer_renewal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/faults/{code}/dismiss": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Dismiss a fault that is kept until somebody acts on it (WK-3018). Others go with their cause. */
        post: operations["dismiss_fault"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/first-steps": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What a new cluster still needs, for the checklist of the portal. */
        get: operations["first_steps"];
        put?: never;
        /** Say that a message has arrived, or close the list for everybody. */
        post: operations["take_first_step"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/history": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who changed what, newest first. */
        get: operations["history"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/history/{revision}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Everything one revision changed, or with `against` what differs between two. */
        get: operations["one_revision"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/history/{revision}/revert": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Undo what a revision changed, all of it or in one object, as a new change. A revert can be
         *     reverted.
         */
        post: operations["revert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/host-installer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The line that makes a machine a host. It holds no secret. */
        get: operations["host_installer"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/hosts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List hosts.
         * @description A monitored machine that runs the agent.
         */
        get: operations["list_host"];
        /**
         * Takes over the labels and titles of hosts from another system. Their agents make them; what is left out
         *     loses what the system said of it, and stays a host.
         */
        put: operations["sync_hosts"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/hosts/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of hosts. */
        get: operations["read_host"];
        /** Create or replace one of hosts. */
        put: operations["put_host"];
        post?: never;
        /** Delete one of hosts. */
        delete: operations["delete_host"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/import": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Import what is there already: lists of hosts in any form, rule files, `prometheus.yml`,
         *     `alertmanager.yml`, dashboards of Grafana. The body is one file as it is, or JSON with several:
         *     `{"files": [{"file": "hosts.csv", "content": "BASE64"}]}`. One import takes at most 16 MiB, 1000
         *     files and 20000 objects or hosts.
         */
        post: operations["import"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/inhibitions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List inhibitions.
         * @description Alerts that hold back others (Alertmanager's inhibition rule).
         */
        get: operations["list_inhibition"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/inhibitions/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of inhibitions. */
        get: operations["read_inhibition"];
        /** Create or replace one of inhibitions. */
        put: operations["put_inhibition"];
        post?: never;
        /** Delete one of inhibitions. */
        delete: operations["delete_inhibition"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/jobs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List jobs.
         * @description A job that reports when it has run, such as a backup.
         */
        get: operations["list_job"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/jobs/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of jobs. */
        get: operations["read_job"];
        /** Create or replace one of jobs. */
        put: operations["put_job"];
        post?: never;
        /** Delete one of jobs. */
        delete: operations["delete_job"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/jobs/{name}/status": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The last run of a job, when the next is due, and its address. */
        get: operations["job_status"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/join-tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** All join tokens, without their secrets. */
        get: operations["list"];
        put?: never;
        /** Make a token that lets machines join as nodes or enrol as hosts; the answer is the only time it is shown. */
        post: operations["make"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/join-tokens/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Revoke a join token; it lets nobody in from now on. */
        delete: operations["revoke"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The hash of the CA, and how far a replacement is. */
        get: operations["show_keys"];
        put?: never;
        /** Replace the CA and the data key while the cluster runs. Every node has to take part. */
        post: operations["replace_keys"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/level": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The feature level, the step that waits, what it brings and what it ends. */
        get: operations["show"];
        /** Set how long after the last exchange of a binary a step comes by itself. */
        put: operations["pace"];
        /**
         * Take the step that waits: every node can use what it brings, and none can go back to an older
         *     binary.
         */
        post: operations["confirm"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/logs/{node}/{component}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A component's log on a node (its name or id). */
        get: operations["log"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/maintenances": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List maintenances.
         * @description Times in which monitors notify nobody: once, weekly or monthly.
         */
        get: operations["list_maintenance"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/maintenances/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** When would this maintenance be open, and what would it cover? */
        post: operations["preview_maintenance"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/maintenances/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of maintenances. */
        get: operations["read_maintenance"];
        /** Create or replace one of maintenances. */
        put: operations["put_maintenance"];
        post?: never;
        /** Delete one of maintenances. */
        delete: operations["delete_maintenance"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/maintenances/{name}/end": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End the open window now, if there is one. The object stays for reports, and later windows open as planned. */
        post: operations["end_maintenance"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/members": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The members of the cluster, their part in it and where their portals answer. */
        get: operations["members"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/members/{node}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Take a node out of the cluster for good. It begins at once; `GET /api/v1/members` shows when
         *     it is done. The machine can come back only as a new node.
         */
        delete: operations["remove"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Tell a receiver something, over all of its channels.
         * @description It is queued durably. With `Idempotency-Key` it may be sent again for a week, and is told once.
         */
        post: operations["push_message"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/messages/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Fill in a receiver's template without saving it or sending anything. */
        post: operations["preview_message"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/monitors": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Everything that is watched, with its state and the reason. */
        get: operations["list_monitors"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/monitors/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One monitor. */
        get: operations["get_monitor"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/monitors/{id}/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Waits for the next check of a monitor, and returns its result. */
        post: operations["check_monitor"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/monitors/{id}/checks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The alerting rules that watch a monitor: those of its pack, and those that read metrics which it has. */
        get: operations["monitor_checks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/notify/{receiver}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Alertmanager's webhook (version 4) for a receiver, at most 64 MiB, also with
         *     `Content-Encoding: gzip`. Never answered with 429.
         */
        post: operations["accept"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/dependencies": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Which monitors are behind which. */
        get: operations["observed_dependencies"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/maintenances": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Which maintenances are open or to come, and whether their silences are in effect. */
        get: operations["observed_maintenances"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/regions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Regions: how they are, and what they said last where they cannot be asked. */
        get: operations["observed_regions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/regions/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One region, with its alerts and receipts. */
        get: operations["observed_region"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/remote-storages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Storage elsewhere, and how sending there goes. */
        get: operations["observed_remote_storages"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/rules": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Declared rules with their state, merged over both replicas. */
        get: operations["observed_rules"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/silences": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What is silenced, and whether every Alertmanager has it. */
        get: operations["observed_silences"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/sources": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Sources, and how asking them goes. */
        get: operations["observed_sources"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/observed/targets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Declared targets with their health. */
        get: operations["observed_targets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/on-call": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who is on call at a time, and on the days around it. */
        get: operations["on_call_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/openapi.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** This document. */
        get: operations["openapi"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/overview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Every project in sight with its state and why, and the sums of departments. */
        get: operations["overview"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/pack-definitions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List pack-definitions.
         * @description A pack that came from a file or a bundle, in the version that its objects were made with.
         */
        get: operations["list_pack_definition"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/pack-definitions/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of pack-definitions. */
        get: operations["read_pack_definition"];
        /** Create or replace one of pack-definitions. */
        put: operations["put_pack_definition"];
        post?: never;
        /** Delete one of pack-definitions. */
        delete: operations["delete_pack_definition"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/packs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The packs, and what is monitored by each. */
        get: operations["list_packs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/packs/{pack}/alerts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Add the missing rule groups of a pack. In a group that exists, the rules that report an outage are restored. */
        post: operations["add_pack_alerts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/packs/{pack}/services": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Monitor something: its exporter or target, rules and dashboard are declared together. */
        post: operations["monitor"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/packs/{pack}/services/{service}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Stop monitoring something: all that was declared for it goes, and with the last monitor of a pack what they
         *     shared.
         */
        delete: operations["stop_monitoring"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/packs/{pack}/update": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Update a pack and the objects that it made. What people have changed in them stays, and is named in `warnings`. */
        post: operations["update_pack"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/policies": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List policies.
         * @description Who is notified of the alerts of projects or departments, by severity and time.
         */
        get: operations["list_policy"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/policies/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of policies. */
        get: operations["read_policy"];
        /** Create or replace one of policies. */
        put: operations["put_policy"];
        post?: never;
        /** Delete one of policies. */
        delete: operations["delete_policy"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/projects": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List projects.
         * @description A project with its owner and the dimension labels its series carry.
         */
        get: operations["list_project"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/projects/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of projects. */
        get: operations["read_project"];
        /** Create or replace one of projects. */
        put: operations["put_project"];
        post?: never;
        /** Delete one of projects. */
        delete: operations["delete_project"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/receipts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What became of notifications, newest first. */
        get: operations["receipts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/receivers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List receivers.
         * @description Who is notified, over which channels.
         */
        get: operations["list_receiver"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/receivers/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of receivers. */
        get: operations["read_receiver"];
        /** Create or replace one of receivers. */
        put: operations["put_receiver"];
        post?: never;
        /** Delete one of receivers. */
        delete: operations["delete_receiver"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/receivers/{name}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send a test over all channels of a receiver, with each one's answer. Leaves receipts. */
        post: operations["test_receiver"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/regions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List regions.
         * @description Another Watchkeep cluster that this one, its centre, looks at.
         */
        get: operations["list_region"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/regions/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of regions. */
        get: operations["read_region"];
        /** Create or replace one of regions. */
        put: operations["put_region"];
        post?: never;
        /** Delete one of regions. */
        delete: operations["delete_region"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/remote-storages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List remote-storages.
         * @description Storage elsewhere that gets all series, too (Prometheus' remote_write).
         */
        get: operations["list_remote_storage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/remote-storages/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of remote-storages. */
        get: operations["read_remote_storage"];
        /** Create or replace one of remote-storages. */
        put: operations["put_remote_storage"];
        post?: never;
        /** Delete one of remote-storages. */
        delete: operations["delete_remote_storage"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/remote-storages/{name}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Send an empty write request from this node, with the login, headers and TLS of the storage. Writes
         *     nothing, here or there.
         */
        post: operations["test_remote_storage"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/reports/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send a report now: of the last 7 days if it is weekly, of the last 30 if it is monthly. */
        post: operations["test_report"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/roles": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List roles.
         * @description A role beside the built-in ones: what a built-in one may do, and changing some kinds more.
         */
        get: operations["list_role"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/roles/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of roles. */
        get: operations["read_role"];
        /** Create or replace one of roles. */
        put: operations["put_role"];
        post?: never;
        /** Delete one of roles. */
        delete: operations["delete_role"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rotations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List rotations.
         * @description People who take turns at being on call.
         */
        get: operations["list_rotation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rotations/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of rotations. */
        get: operations["read_rotation"];
        /** Create or replace one of rotations. */
        put: operations["put_rotation"];
        post?: never;
        /** Delete one of rotations. */
        delete: operations["delete_rotation"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/routes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List routes.
         * @description Which alerts go to which receiver.
         */
        get: operations["list_route"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/routes/explain": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Who would be told of an alert with these labels. Writes nothing. */
        post: operations["routes_explain"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/routes/tree": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The route tree, made from settings, routes, policies and teams. */
        get: operations["routes_tree"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/routes/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of routes. */
        get: operations["read_route"];
        /** Create or replace one of routes. */
        put: operations["put_route"];
        post?: never;
        /** Delete one of routes. */
        delete: operations["delete_route"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rule-groups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List rule-groups.
         * @description Alerting and recording rules of a project (Prometheus' rule group).
         */
        get: operations["list_rule_group"];
        /**
         * Takes over rule groups from another system, or from the centre of this cluster. Those that somebody has
         *     declared here stay as they are.
         */
        put: operations["sync_rule_groups"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rule-groups/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of rule-groups. */
        get: operations["read_rule_group"];
        /** Create or replace one of rule-groups. */
        put: operations["put_rule_group"];
        post?: never;
        /** Delete one of rule-groups. */
        delete: operations["delete_rule_group"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rule-tests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List rule-tests.
         * @description What rules must do on given series (promtool's test file).
         */
        get: operations["list_rule_test"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rule-tests/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of rule-tests. */
        get: operations["read_rule_test"];
        /** Create or replace one of rule-tests. */
        put: operations["put_rule_test"];
        post?: never;
        /** Delete one of rule-tests. */
        delete: operations["delete_rule_test"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/audiences": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Who would be notified of a rule's alerts, by the series that it watches. Writes nothing. */
        post: operations["rule_audiences"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Check one rule without saving it: `PromQL`, durations, labels, templates, and by what is known
         *     of the metrics it names.
         */
        post: operations["check_rule"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Rule groups as one Prometheus rule file, without the labels that projects put on them; or a
         *     test of rules as promtool's test file.
         */
        get: operations["export_rules"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/import": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Import a Prometheus rule file: one `rule-group` a group. What `promtool check rules` refuses
         *     is refused with line and column; the same file again changes nothing.
         */
        post: operations["import_rules"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/metrics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Metrics by words of their name and help text, within one's own projects. */
        get: operations["rule_metrics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** When a rule would have been firing in the recent past, by the data of a healthy Prometheus. */
        post: operations["preview_rule"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/templates": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Ready-made rules to start from. */
        get: operations["rule_templates"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/rules/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Run a test of rules without saving it. Series and alerts carry the labels that the groups'
         *     projects put on them.
         */
        post: operations["test_rules"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/schemas/{kind}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** JSON Schema of a kind's objects. */
        get: operations["schema"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/scrape-jobs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List scrape-jobs.
         * @description How a group of targets is scraped (Prometheus' scrape_config).
         */
        get: operations["list_scrape_job"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/scrape-jobs/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of scrape-jobs. */
        get: operations["read_scrape_job"];
        /** Create or replace one of scrape-jobs. */
        put: operations["put_scrape_job"];
        post?: never;
        /** Delete one of scrape-jobs. */
        delete: operations["delete_scrape_job"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sd/{job}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The targets of a scrape job, as far as the token's projects have any, in the form of Prometheus'
         *     `http_sd_configs`.
         */
        get: operations["http_sd"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/secrets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List secrets.
         * @description A password or key for a channel; its value is set apart and never shown.
         */
        get: operations["list_secret"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/secrets/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of secrets. */
        get: operations["read_secret"];
        /** Create or replace one of secrets. */
        put: operations["put_secret"];
        post?: never;
        /** Delete one of secrets. */
        delete: operations["delete_secret"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/secrets/{name}/value": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Set a secret's value; it takes effect with the next message. It is never shown again. */
        post: operations["set_secret"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who am I. */
        get: operations["who_am_i"];
        put?: never;
        /** Sign in: answers with the session cookie. */
        post: operations["sign_in"];
        /** Sign out: the session ends on every node. */
        delete: operations["sign_out"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/home": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Choose one's own first page of the portal. */
        put: operations["set_home"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/language": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Choose one's own language of the portal. */
        put: operations["set_language"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/oidc": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Sign in at the declared OpenID provider. */
        get: operations["begin_oidc"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/oidc/callback": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Back from the provider: opens the session. */
        get: operations["finish_oidc"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/totp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Whether one's own account has a second factor. */
        get: operations["show_second_factor"];
        /** Confirm: from now on sign-in asks for a code. */
        put: operations["confirm_second_factor"];
        /** Begin: a new secret, which counts once a code of it is confirmed within ten minutes. */
        post: operations["begin_second_factor"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/session/totp/off": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Turn one's own second factor off. */
        post: operations["turn_off_second_factor"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Sessions that are open: one's own, or as admin anybody's. */
        get: operations["list_sessions"];
        put?: never;
        post?: never;
        /**
         * Sign out everywhere else: ends all sessions but the one that asks. As admin with `user` those
         *     of somebody else, `*` for everybody's.
         */
        delete: operations["end_sessions"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** End one session, at once and on every node: one's own, or as admin anybody's. */
        delete: operations["end_session"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/settings": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List settings.
         * @description The one object `default` with the settings of the cluster.
         */
        get: operations["list_settings"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/settings/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of settings. */
        get: operations["read_settings"];
        /** Create or replace one of settings. */
        put: operations["put_settings"];
        post?: never;
        /** Delete one of settings. */
        delete: operations["delete_settings"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/shards": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Load and series of each shard, and who causes most of them. */
        get: operations["shards"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Try the providers of `settings.sign_in` as given, saved or not: an OpenID provider's own
         *     description, a directory's connection and search. Writes nothing. The password of `bind_dn` is
         *     sent only where the declared settings send it, too.
         */
        post: operations["check_sign_in"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/silences": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List silences.
         * @description Alerts held back for a time (Alertmanager's silence).
         */
        get: operations["list_silence"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/silences/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** What would a silence with these matchers hide right now? */
        post: operations["preview_silence"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/silences/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of silences. */
        get: operations["read_silence"];
        /** Create or replace one of silences. */
        put: operations["put_silence"];
        post?: never;
        /** Delete one of silences. */
        delete: operations["delete_silence"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/silences/{name}/expire": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End a silence now. The object stays, for those who ask what was silenced. */
        post: operations["expire_silence"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/snapshot": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Everything the cluster keeps, as of now, sealed with the passphrase in the header
         *     `X-WK-Passphrase` (base64, at least 12 characters). `watchkeep snapshot restore` opens it.
         */
        get: operations["save"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sources": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List sources.
         * @description Another system that says which targets there are: Consul, DNS, HTTP SD, or a list at an address.
         */
        get: operations["list_source"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sources/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of sources. */
        get: operations["read_source"];
        /** Create or replace one of sources. */
        put: operations["put_source"];
        post?: never;
        /** Delete one of sources. */
        delete: operations["delete_source"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sources/{name}/pull": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Have the leader ask a source now. */
        post: operations["pull_source"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/status": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The cluster: nodes, components, faults. */
        get: operations["status"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/storage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where series are kept for years: what was uploaded, who reads it, and whether old blocks are merged and
         *     deleted. Counts are since each program started.
         */
        get: operations["storage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/storage/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Try a place for series, declared or not: this node writes a small object there, reads it, finds it in a
         *     list and deletes it.
         */
        post: operations["check_storage_place"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/storage/import": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Prepare an import of an old Prometheus' blocks; nothing is changed. `watchkeep storage import` is the client. */
        post: operations["plan_block_import"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/storage/import/{block}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Send one file of a block, of at most 5 GiB. Nothing reads it before the block is committed. */
        put: operations["put_block_file"];
        /** Commit a block whose files were sent. */
        post: operations["commit_block"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/targets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List targets.
         * @description Addresses to scrape for a job and a project (one file_sd entry).
         */
        get: operations["list_target"];
        /**
         * Takes over targets from another system. Scrape jobs that are missing are made. Whoever is confined to some
         *     projects says what those have.
         */
        put: operations["sync_targets"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/targets/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of targets. */
        get: operations["read_target"];
        /** Create or replace one of targets. */
        put: operations["put_target"];
        post?: never;
        /** Delete one of targets. */
        delete: operations["delete_target"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/teams": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List teams.
         * @description People who look after projects together.
         */
        get: operations["list_team"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/teams/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of teams. */
        get: operations["read_team"];
        /** Create or replace one of teams. */
        put: operations["put_team"];
        post?: never;
        /** Delete one of teams. */
        delete: operations["delete_team"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/thresholds": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List thresholds.
         * @description Another threshold of an alert for some monitors.
         */
        get: operations["list_threshold"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/thresholds/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of thresholds. */
        get: operations["read_threshold"];
        /** Create or replace one of thresholds. */
        put: operations["put_threshold"];
        post?: never;
        /** Delete one of thresholds. */
        delete: operations["delete_threshold"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/time-intervals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List time-intervals.
         * @description Times of the week or year (Alertmanager's time interval).
         */
        get: operations["list_time_interval"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/time-intervals/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of time-intervals. */
        get: operations["read_time_interval"];
        /** Create or replace one of time-intervals. */
        put: operations["put_time_interval"];
        post?: never;
        /** Delete one of time-intervals. */
        delete: operations["delete_time_interval"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/token-uses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** When API tokens were last used, and from where. */
        get: operations["token_uses"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List tokens.
         * @description An API token; its secret is shown once.
         */
        get: operations["list_token"];
        put?: never;
        /** Make an API token; the answer is the only time it is shown. */
        post: operations["make_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/tokens/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of tokens. */
        get: operations["read_token"];
        put?: never;
        post?: never;
        /** Delete one of tokens. */
        delete: operations["delete_token"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/topology": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where this cluster is on the road from one machine to many, what each stage brings, costs and needs,
         *     and the settings that lead there or back.
         */
        get: operations["topology"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/upgrade": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The newest upgrade, and how far each node is. */
        get: operations["show_upgrade"];
        put?: never;
        /** Exchange the binary of all nodes, one after the other, or go back to the one before. */
        post: operations["begin_upgrade"];
        /**
         * Stop the upgrade: nodes that run the new binary keep it, and no other one goes. One that was stopped
         *     before is forgotten.
         */
        delete: operations["stop_upgrade"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/upgrade/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Send a binary of Watchkeep, or a bundle of programs, which may hold one. Programs are exchanged from
         *     then on; a binary waits for `POST /api/v1/upgrade`.
         */
        post: operations["take_upgrade_file"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/users": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List users.
         * @description A local account.
         */
        get: operations["list_user"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/users/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read one of users. */
        get: operations["read_user"];
        /** Create or replace one of users. */
        put: operations["put_user"];
        post?: never;
        /** Delete one of users. */
        delete: operations["delete_user"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/users/{name}/password": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Set a password. All sessions of the account end; one's own goes on with a new cookie. */
        post: operations["set_password"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/users/{name}/totp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Take the second factor of an account away: its device is lost. */
        delete: operations["reset_second_factor"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/wall": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What the link of a screen shows, for the screen that has it. */
        get: operations["wall_view"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/wall-links": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Links of screens: one's own, as admin everybody's. */
        get: operations["list_wall_links"];
        put?: never;
        /**
         * Make a link that shows a page on a screen without signing in; the answer is the only time its
         *     token is shown.
         */
        post: operations["make_wall_link"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/wall-links/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** End a link, at once and on every node: one's own, as admin anybody's. */
        delete: operations["end_wall_link"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/status": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy alertmanager, read-only. */
        get: operations["alertmanager_get_api_v2_status"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/brand/logo": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The site's logo. */
        get: operations["logo"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/brand/manifest": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What a browser calls the portal that somebody puts among their programs. */
        get: operations["manifest"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/callback/{channel}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Where WeCom asks whether this is the right address. */
        get: operations["check_callback"];
        put?: never;
        /** Where chats and telephone services say that somebody acknowledges an alert there. */
        post: operations["call_back"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/help": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The manual. Whoever is not signed in signs in there. */
        get: operations["index"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/help/{code}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The help page of a code. */
        get: operations["help"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/install": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The script that makes a machine a host; the portal shows the line that runs it. */
        get: operations["install_script"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/install/watchkeep": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The program of this node, for machines that become hosts. */
        get: operations["install_program"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/install/windows": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The script that installs `windows_exporter` and registers the machine; the portal shows the line that runs it. */
        get: operations["windows_script"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/install/windows_exporter.msi": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The installer of `windows_exporter`, from the cluster's bundles. */
        get: operations["windows_installer"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/metrics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Metrics of this node's Watchkeep, in Prometheus' text format. */
        get: operations["metrics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/ping/{key}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Reports that a job has succeeded. */
        get: operations["ping"];
        put?: never;
        /** Reports that a job has succeeded, with its output. */
        post: operations["post_ping"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/ping/{key}/{event}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Reports a start, a failure, an exit code or a note. */
        get: operations["ping_event"];
        put?: never;
        /** Reports a start, a failure, an exit code or a note, with the job's output. */
        post: operations["post_ping_event"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/-/healthy": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The same as `/prometheus/-/ready`. */
        get: operations["prometheus_healthy"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/-/ready": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Whether a Prometheus can run a query. */
        get: operations["prometheus_ready"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/graph": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What an alert's link to its expression leads to. */
        get: operations["graph_link"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/status/leader": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Address and port of the leader. Clients without a role for all projects get the address that they used instead. */
        get: operations["status_leader"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/assets/{file}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A file of the portal. */
        get: operations["asset"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/push/write": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes remote write 1.0 from a sender.
         * @description The sender's token is the bearer token, or the password of any user.
         */
        post: operations["remote_write"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/push/metrics/{group}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Replaces a group of metrics
         * @description Pushgateway's API. The sender's token is the bearer token, or the password of any user.
         */
        put: operations["put_group"];
        /**
         * Replaces the metrics of the same names in a group
         * @description Pushgateway's API. The sender's token is the bearer token, or the password of any user.
         */
        post: operations["post_group"];
        /**
         * Deletes a group of metrics
         * @description Pushgateway's API. The sender's token is the bearer token, or the password of any user.
         */
        delete: operations["delete_group"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/check/fail/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Report that a service fails. */
        put: operations["agent_check_fail"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/check/pass/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Report that a check passes, for as long as its time to live lasts. */
        put: operations["agent_check_pass"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/check/update/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Report the status of a check. */
        put: operations["agent_check_update"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/checks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The checks of all registered services. Other targets are left out: scripts deregister what is critical here. */
        get: operations["agent_checks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/self": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The node that answers, as an agent of Consul. */
        get: operations["agent_self"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/check/warn/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Report that somebody should look at a service. */
        put: operations["agent_check_warn"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/service/register": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Register a service: it becomes a target. The same once more changes nothing. */
        put: operations["register_service"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/service/deregister/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Take a service out: its target goes. The scrape job stays. */
        put: operations["deregister_service"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/services": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** All instances of all services. */
        get: operations["agent_services"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/catalog/datacenters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The cluster is the only datacenter. */
        get: operations["catalog_datacenters"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/catalog/nodes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The hosts that instances are on. */
        get: operations["catalog_nodes"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agent/service/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One instance. */
        get: operations["agent_service"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/catalog/services": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Names of all services, each with the tags that its instances have. Waits for a change where `index` is that
         *     of the last answer.
         */
        get: operations["catalog_services"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/catalog/service/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The instances of a service. */
        get: operations["catalog_service"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/query": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_query"];
        put?: never;
        /** Query API of a healthy prometheus, read-only. */
        post: operations["prometheus_post_api_v1_query"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/query_range": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_query_range"];
        put?: never;
        /** Query API of a healthy prometheus, read-only. */
        post: operations["prometheus_post_api_v1_query_range"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/query_exemplars": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_query_exemplars"];
        put?: never;
        /** Query API of a healthy prometheus, read-only. */
        post: operations["prometheus_post_api_v1_query_exemplars"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/series": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_series"];
        put?: never;
        /** Query API of a healthy prometheus, read-only. */
        post: operations["prometheus_post_api_v1_series"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/labels": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_labels"];
        put?: never;
        /** Query API of a healthy prometheus, read-only. */
        post: operations["prometheus_post_api_v1_labels"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/metadata": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_metadata"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/rules": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_rules"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/alerts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_alerts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/targets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_targets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/targets/metadata": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_targets_metadata"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/api/v1/status/buildinfo": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_api_v1_status_buildinfo"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/prometheus/federate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy prometheus, read-only. */
        get: operations["prometheus_get_federate"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/alerts/groups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy alertmanager, read-only. */
        get: operations["alertmanager_get_api_v2_alerts_groups"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/alertmanager/api/v2/receivers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Query API of a healthy alertmanager, read-only. */
        get: operations["alertmanager_get_api_v2_receivers"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/health/service/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The instances of a service with their checks. */
        get: operations["health_service"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /** @description Takes an alert. */
        AcknowledgeAlert: {
            /**
             * @description At most 2,000 characters.
             * @default
             */
            comment: string;
            /**
             * @description Also from somebody who has it; without it that is a conflict.
             * @default false
             */
            take_over: boolean;
        };
        /** @description Who has an alert. */
        Acknowledged: {
            /** @description An account, `token/NAME`, `contact/NAME`, `channel/NAME`, or the address that was told. */
            by: string;
            /** @description For people. */
            name: string;
            /** @description Since when, RFC 3339. */
            since: string;
        };
        /** @description One pending or firing alert of a rule. */
        ActiveAlert: {
            /** @description RFC 3339: since when the condition holds. */
            active_at: string;
            /** @description As in Alertmanager. */
            fingerprint: string;
            labels: components["schemas"]["BTreeMap"];
            /** @description `pending` or `firing`. */
            state: string;
            /**
             * Format: double
             * @description Of the expression; none where it is not finite.
             */
            value?: number | null;
        };
        /** @description What happens to one component of one node. */
        AffectedLine: {
            /**
             * @description Rendered with the builds and folders of the answering node: those of the other one are
             *     known to it alone.
             */
            assumed: boolean;
            /** @description `prometheus`, `alertmanager`, … */
            component: string;
            /** @description `targets` (no reload), `reload`, `restart`, `start` or `stop`. */
            effect: string;
            /** @description Files that change, come or go. */
            files: components["schemas"]["FileLine"][];
            /** @description Id of the node. */
            node: string;
            node_name: string;
        };
        /** @description Part of `AgentSelf`. */
        AgentConfig: {
            /** @description Name of the cluster. */
            Datacenter: string;
            /** @description Name of the node. */
            NodeName: string;
            /** @description Always: each node answers for the whole cluster. */
            Server: boolean;
            /** @description Version of Watchkeep. */
            Version: string;
        };
        /** @description Who answers. */
        AgentSelf: {
            Config: components["schemas"]["AgentConfig"];
        };
        /** @description An instance of a service. */
        AgentService: {
            /** @description Where it is. */
            Address: string;
            /** @description Id of the instance. */
            ID: string;
            /** @description Labels of its series. */
            Meta: components["schemas"]["BTreeMap"];
            /**
             * Format: int64
             * @description Of its last change.
             */
            ModifyIndex: number;
            /** Format: int32 */
            Port: number;
            /** @description Name of the scrape job. */
            Service: string;
            Tags: string[];
        };
        /** @description One alert. */
        Alert: {
            acknowledged?: components["schemas"]["Acknowledged"] | null;
            /** @description Texts. */
            annotations: {
                [key: string]: string;
            };
            /** @description Of `resolved`, where it is known: `recovered`, `replaced`, `removed` or `changed`. */
            end_reason?: string | null;
            /** @description Alertmanager's fingerprint of its labels. */
            fingerprint: string;
            /** @description Where the rule can be looked at, as Prometheus wrote it. */
            generator_url: string;
            /** @description Fingerprints of alerts that hold it back. */
            inhibited_by: string[];
            /** @description All labels. */
            labels: components["schemas"]["BTreeMap"];
            maintenance?: components["schemas"]["AlertMaintenance"] | null;
            monitor?: components["schemas"]["AlertMonitor"] | null;
            /** @description The label `alertname`. */
            name: string;
            /** @description It stays open because its target has no data. */
            no_data?: boolean;
            /** @description The label `project`; may be empty. */
            project: string;
            /** @description What became of its notifications, newest first; only for a single alert. */
            receipts: components["schemas"]["Receipt"][];
            /** @description Names of the receivers it is routed to. */
            receivers: string[];
            /** @description The label `severity`; may be empty. */
            severity: string;
            /** @description Ids of silences that hold it back. */
            silenced_by: string[];
            /** @description RFC 3339. */
            starts_at: string;
            /**
             * @description `firing`, `silenced`, `inhibited`; `pending` for one only Prometheus knows of; `resolved`
             *     for a single one that is over, `inactive` where it was but pending.
             */
            state: string;
            /** @description What happened to it, oldest first; only for a single alert. */
            timeline?: components["schemas"]["TimelineEntry"][];
            /** @description RFC 3339. */
            updated_at: string;
        };
        /** @description One change of an alert's state. */
        AlertChange: {
            /** @description Name of the alert. */
            alert: string;
            /** @description RFC 3339: the evaluation that brought it. */
            at: string;
            /** @description Of `resolved`, where it is known: `recovered`, `replaced`, `removed` or `changed`. */
            end_reason?: string | null;
            /** @description As in Alertmanager. */
            fingerprint: string;
            /** @description `inactive`, `pending` or `firing`. */
            from_state: string;
            /** @description Name of the rule-group. */
            group: string;
            /** @description Of `resolved`: who had acknowledged it, or had it assigned, last. */
            handled_by?: string | null;
            /** @description Its place in the history. */
            id: string;
            labels: components["schemas"]["BTreeMap"];
            monitor?: components["schemas"]["AlertMonitor"] | null;
            /** @description The label `project`; may be empty. */
            project: string;
            /** @description Of `resolved`, RFC 3339: when it began to fire, if the history still has that. */
            started?: string | null;
            /** @description `pending`, `firing`, `resolved`, or `inactive` for a pending alert that cleared. */
            state: string;
            /**
             * Format: double
             * @description Of the expression; none where it is not known or not finite.
             */
            value?: number | null;
        };
        /** @description Alerts: firing ones by severity, and those that tell nobody. */
        AlertCounts: {
            critical: number;
            info: number;
            /** @description Of a severity that nobody agreed on, or of none. */
            other: number;
            /** @description Not for long enough yet. */
            pending: number;
            /** @description Held back by a silence or an inhibition. */
            silenced: number;
            warning: number;
        };
        /** @description A page of changes. */
        AlertHistory: {
            /** @description Newest first. */
            items: components["schemas"]["AlertChange"][];
            /** @description Give it as `before` for the next page; none = the end. */
            next?: string | null;
        };
        /** @description What has become of it. */
        AlertHolder: {
            acknowledged?: components["schemas"]["Acknowledged"] | null;
        };
        /** @description The open window of a maintenance. */
        AlertMaintenance: {
            /** @description Its title, or else its name; empty if it is outside of your scope. */
            title: string;
            /** @description RFC 3339. */
            until: string;
        };
        /** @description The monitor that an alert is about. */
        AlertMonitor: {
            /** @description As in `/api/v1/monitors`. */
            id: string;
            /** @description What people call it. */
            name: string;
        };
        /** @description A page of alerts. */
        Alerts: components["schemas"]["Page_Alert"] & {
            /** @description Ids of nodes whose Alertmanager did not answer. */
            missing: string[];
            /** @description How many alerts lie outside the asked scope. */
            outside: number;
        };
        /** @description What a batch does, or would do. */
        Applied: {
            /**
             * @description Programs that notice. In a dry run on all nodes and with differences, else on one node and
             *     by path alone.
             */
            affected: components["schemas"]["AffectedLine"][];
            /** @description Every object of the batch that is good. */
            changes: components["schemas"]["ChangeLine"][];
            /** @description It was a dry run: nothing was written. */
            dry_run: boolean;
            /** @description What is wrong: in a dry run, and what `partial` left out. */
            errors: components["schemas"]["ProblemItem"][];
            /** @description Log index of the write; none when nothing was written. */
            index?: string | null;
            /** @description Alerts of which others are notified than before; only in a dry run. */
            notified: components["schemas"]["NotifiedLine"][];
            /** @description Alerts that the batch sets up and that would reach nobody. */
            unrouted?: components["schemas"]["UnroutedLine"][];
            /** @description What could not be checked. */
            warnings: string[];
        };
        /** @description Gives an alert to somebody. */
        AssignAlert: {
            /** @description At most 2,000 characters. */
            comment?: string;
            /** @description Name of an account or a contact. */
            to: string;
        };
        /** @description An alerting rule, as far as it decides who is notified. */
        AudienceRequest: {
            /**
             * @description Name of the alert.
             * @default
             */
            alert: string;
            /**
             * @description `PromQL`. One that is not valid has no series.
             * @default
             */
            expr: string;
            /**
             * @description Name of its rule group; one that exists adds its labels.
             * @default
             */
            group: string;
            /** @default {} */
            labels: components["schemas"]["BTreeMap"];
            /**
             * @description None = a rule for all projects.
             * @default
             */
            project: string;
        };
        /** @description One thing that was done or tried. */
        AuditLine: {
            /** @description What it was about, where that is no declared object. */
            about?: string | null;
            /** @description Account, `token/NAME`, `local/UID`, `node/ID`, `system`; empty for nobody known. */
            actor: string;
            /** @description What the client said it is. For admins and for the actor. */
            agent?: string | null;
            at: string;
            /** @description Code of the refusal; its page is `/help/CODE`. */
            code?: string | null;
            /**
             * Format: int32
             * @description How many times in a row, until `last`.
             */
            count: number;
            /** @description Source address, or `uid N` on a node's own socket. For admins and for the actor. */
            from?: string | null;
            /** @description Hash of the record, hexadecimal. */
            hash: string;
            /** @description When it happened the last time. */
            last?: string | null;
            /**
             * Format: int64
             * @description How many objects it changed, those among them that may not be seen left out.
             */
            n_objects: number;
            /** @description The objects it changed, at most 200; what they were and are is in the history. */
            objects: components["schemas"]["AuditObject"][];
            /** @description `done` or `refused`. */
            outcome: string;
            /** @description Id of the request. */
            request?: string | null;
            /** @description Revision of all it changed; none where it changed no object. */
            revision?: string | null;
            /** @description Method and path. */
            route?: string | null;
            /**
             * Format: int64
             * @description Position in the chain.
             */
            seq: number;
            /**
             * @description `change`, `revert`, `sign-in`, `sign-out`, `token-make`, …; `request` for anything else
             *     that was refused.
             */
            verb: string;
            /** @description `session`, `token` or `socket`. */
            via?: string | null;
            /** @description The reason that was given; may be empty. */
            why: string;
        };
        /** @description An object that a record is about. */
        AuditObject: {
            /** @description Its revision after; none = it was deleted. */
            after?: string | null;
            /** @description Its revision before; none = it was created. */
            before?: string | null;
            kind: string;
            name: string;
        };
        /** @description A page of the audit, newest first. */
        AuditPage: {
            /** @description Newest first. */
            items: components["schemas"]["AuditLine"][];
            /**
             * @description Give it as `cursor` for the next page; none = the end of what is kept. A page may be
             *     shorter than asked for, or empty, and still have a next one.
             */
            next?: string | null;
        };
        /** @description The availability of projects. */
        Availability: {
            /** @description RFC 3339. */
            from: string;
            /** @description Projects that have monitors, by name. */
            items: components["schemas"]["ProjectAvailability"][];
            /** @description With `machines`: each of them, by project and name. */
            machines: components["schemas"]["MachineLoad"][];
            /** @description RFC 3339. */
            to: string;
        };
        /** @description Half an hour of a project. */
        AvailabilityPoint: {
            /** @description RFC 3339: its start. */
            at: string;
            /** Format: double */
            availability: number;
        };
        BTreeMap: {
            [key: string]: string;
        };
        /** @description One that was stored and read back. */
        BackupLine: {
            /** @description When it was made, RFC 3339. */
            at: string;
            /** Format: int64 */
            bytes: number;
            /** @description Of its file. */
            name: string;
            /** @description Names of the nodes that have a copy; empty for a bucket. */
            nodes: string[];
        };
        /** @description The backups on a schedule. */
        Backups: {
            /** @description Why the last attempt failed, or left something undone. */
            failure?: string | null;
            /** @description Those that are kept, the newest first. */
            items: components["schemas"]["BackupLine"][];
            /** @description When the next one is made, RFC 3339. */
            next?: string | null;
            /** @description `nodes`, the path of a folder on each node, or `s3://ENDPOINT/BUCKET/PREFIX`; none = there is no schedule. */
            place?: string | null;
        };
        /** @description What a client needs to know before it sends blocks. */
        BlockImportPlan: {
            /** @description Retention, free room, and the project labels for old series. */
            destination: Record<string, never>;
            /** @description The blocks that the cluster has already. */
            present: string[];
        };
        /** @description The blocks that a client has. */
        BlockImportRequest: {
            /** @description The id of each block, with the ids in `compaction.sources` of its `meta.json`. */
            blocks: {
                [key: string]: string[];
            };
            /** @description The project of series that no target or rule accounts for. */
            project?: string | null;
        };
        /** @description A dashboard that comes with the product. */
        BuiltInDashboard: {
            /** @description Unique among them. */
            name: string;
            /** @description Grafana's classic JSON model, as in the `spec` of a dashboard. */
            spec: Record<string, never>;
            /** @description For people. */
            title: string;
        };
        /** @description An instance as the catalogue has it. */
        CatalogService: {
            /** @description Where it is. */
            Address: string;
            /** @description Name of the cluster. */
            Datacenter: string;
            /**
             * Format: int64
             * @description Of its last change.
             */
            ModifyIndex: number;
            /** @description The host. */
            Node: string;
            /** @description Where the instance is. */
            ServiceAddress: string;
            /** @description Id of the instance. */
            ServiceID: string;
            /** @description Labels of its series. */
            ServiceMeta: components["schemas"]["BTreeMap"];
            /** @description Name of the scrape job. */
            ServiceName: string;
            /** Format: int32 */
            ServicePort: number;
            ServiceTags: string[];
        };
        /** @description What happens to one object. */
        ChangeLine: {
            /** @description `create`, `update`, `delete` or `unchanged`. */
            action: string;
            /** @description Unified diff of its YAML. */
            diff: string;
            kind: string;
            name: string;
        };
        /** @description How a test went. */
        ChannelTest: {
            /** @description One for each channel and recipient. */
            results: components["schemas"]["TestResult"][];
        };
        /**
         * @description How a service does, best first.
         * @enum {string}
         */
        CheckStatus: "passing" | "warning" | "critical";
        /** @description A threshold that applies to a monitor, or to a part of it. */
        CheckThreshold: {
            /** @description The part of the monitor that it is for: `mountpoint="/data"`. Empty = all of it. */
            matchers: string[];
            /** @description How many monitors it names; 0 = it is for all. */
            n_monitors: number;
            /** @description Name of the object; none if the caller may not see it. */
            name?: string | null;
            /** @description None = it is for all projects. */
            project?: string | null;
            /**
             * Format: double
             * @description None = never.
             */
            value?: number | null;
        };
        /** @description A report of a check. Field names are read in any case. */
        CheckUpdate: {
            /** @description The same in words. */
            Output?: string | null;
            /** @description How the service is. */
            Status: components["schemas"]["CheckStatus"];
        };
        /** @description The Raft group. */
        ClusterLine: {
            /**
             * Format: int64
             * @description Milliseconds since a quorum was last heard of.
             */
            age_ms: number;
            /**
             * @description Number and hash of the newest audit record on the answering node, as `NUMBER:HASH`: written
             *     down elsewhere it proves later that nothing before it was changed.
             */
            audit_head?: string;
            /** @description Minted at formation. */
            id: string;
            /**
             * Format: int64
             * @description Log index applied on the answering node.
             */
            index: number;
            /** @description Id of the leader, while one is known. */
            leader?: string | null;
            /** @description The `cluster` label of all series. */
            name: string;
            /** @description Whether writes are possible. */
            quorum: boolean;
            /**
             * Format: int64
             * @description Raft term.
             */
            term: number;
        };
        /** @description A code that the app shows. */
        Code: {
            code: string;
        };
        /** @description A code of an error or fault, in one line. */
        CodeTitle: {
            /** @description `WK-1234`; its page is `/help/WK-1234`. */
            code: string;
            /** @description What it means, in the language of `Accept-Language`. */
            title: string;
        };
        /** @description Says something about an alert. */
        CommentAlert: {
            /** @description 1 to 2,000 characters. */
            text: string;
        };
        /** @description How many were compared, and how many of those are the same. */
        ComparedCount: {
            same: number;
            total: number;
        };
        /** @description One supervised program. */
        ComponentLine: {
            /** @description What went wrong last. */
            error?: string | null;
            /** @description `prometheus`, `alertmanager`, … */
            name: string;
            /** @description Id of its node. */
            node: string;
            /**
             * Format: int32
             * @description Process id while there is one.
             */
            pid?: number | null;
            /**
             * Format: int64
             * @description Starts after the first one.
             */
            restarts: number;
            /** @description Version that runs in its place then. */
            running?: string | null;
            /** @description When `state` last changed. */
            since: string;
            /** @description `starting`, `ready`, `unhealthy`, `back_off`, `stopping` or `stopped`; `unknown` while its node is silent. */
            state: string;
            /** @description Its version. Where the wanted one does not stay up, it is that one, as is `state`. */
            version: string;
        };
        /** @description One component's files on one node. */
        ConfigLine: {
            /** @description The component. */
            component: string;
            /** @description SHA-256 over the live files. */
            live_hash: string;
            /**
             * Format: int64
             * @description Index whose files are verified to be live.
             */
            live_index: number;
            /** @description Id of the node. */
            node: string;
            /** @description Why the newest are not live, while they are not. */
            refused?: string | null;
            /**
             * Format: int64
             * @description Index that was rendered.
             */
            rendered_index: number;
        };
        /** @description A page of dashboards: own ones first, each part by title. */
        DashboardList: components["schemas"]["Page_DashboardLine"];
        /** @description The projects of one department together. */
        DepartmentHealth: {
            alerts: components["schemas"]["AlertCounts"];
            department?: components["schemas"]["Named"] | null;
            /** @description How often rules began to fire on each of the last 7 days (UTC), today last. */
            fired: number[];
            notifications: components["schemas"]["NotificationCounts"];
            owner?: components["schemas"]["Named"] | null;
            /** @description How many of its projects are in which state. */
            projects: {
                [key: string]: number;
            };
            rules: components["schemas"]["RuleCounts"];
            silences: components["schemas"]["SilenceCounts"];
            /** @description That of its worst project. */
            state: string;
            targets: components["schemas"]["TargetCounts"];
            untold?: components["schemas"]["Untold"] | null;
        };
        /** @description One dependency. */
        DependencyState: {
            /** @description The monitors that it names as behind the parent. */
            monitors: components["schemas"]["NamedMonitor"][];
            /** @description Name of the object. */
            name: string;
            /** @description It is outside of your scope, but concerns monitors in it. Then only those are named, and its name is empty. */
            outside_scope: boolean;
            parent?: components["schemas"]["NamedMonitor"] | null;
            /** @description Empty = all projects. */
            project: string;
            /** @description Names that match no monitor. */
            unmatched: string[];
        };
        /** @description Dependencies and their monitors. */
        DependencyStates: {
            /** @description By name. */
            items: components["schemas"]["DependencyState"][];
        };
        /** @description One host of it. */
        DeploymentHost: {
            arch: string;
            host: string;
            /** @description What keeps it from running there. */
            obstacles: components["schemas"]["DeploymentObstacle"][];
            /** @description What runs there, as its agent says. */
            os: string;
            /** @description In which wave it gets it, from 1; none = it is left out. */
            wave?: number | null;
        };
        /** @description Something that is in the way. */
        DeploymentObstacle: {
            /** @description What it is about: `9104 (nginx)`; may be empty. */
            about: string;
            /** @description For people. */
            message: string;
            /** @description `silent`, `down`, `machine`, `port` or `disk`. */
            what: string;
        };
        /** @description What a deployment does, or would do. */
        DeploymentPlan: {
            /** @description Those that do not have it yet, by name. */
            hosts: components["schemas"]["DeploymentHost"][];
        };
        /** @description More hosts for an exporter. */
        DeploymentWish: {
            /**
             * Format: int32
             * @description Percent of the hosts that get it first; one host at least.
             */
            canary?: number;
            /** @description By name. */
            hosts?: string[];
            /** @description Leave out the hosts that cannot run it, instead of refusing all. */
            leave_out?: boolean;
            /** @description By label, those that are there now: `role="db"`. All hold together. */
            matchers?: string[];
            /** @description It stops once it does not run on more hosts than these. */
            tolerated?: number;
            /**
             * Format: int32
             * @description Percent of the hosts that get it in each further wave.
             */
            wave?: number;
        };
        Dismissed: {
            /** @description What the fault is about: `scrape-job/web`. */
            object: string;
        };
        /** @description A program on its way from upstream. */
        DownloadLine: {
            /** @description `amd64` or `arm64` */
            arch: string;
            /**
             * Format: int64
             * @description So far.
             */
            bytes: number;
            /** @description `prometheus`, `redis_exporter`, … */
            name: string;
            /** @description Id of the node that downloads it. */
            node: string;
            /**
             * Format: int64
             * @description None while it is not known.
             */
            total_bytes?: number | null;
            version: string;
        };
        /** @description What was typed. */
        Draft: {
            /** @description RFC 3339: when it was kept. */
            at: string;
            /** @description The form's own. */
            content: unknown;
            /** @description `rule-group`, … */
            kind: string;
            /** @description The object it is about; empty for a new one. */
            name: string;
        };
        /** @description A draft to keep. */
        DraftContent: {
            /** @description The form's own. */
            content: unknown;
            /** @description The object it is about; empty for a new one. */
            name?: string;
        };
        /** @description Sessions that were ended. */
        Ended: {
            /** @description How many. */
            n_ended: number;
        };
        /** @description Who would be told. */
        Explained: {
            /** @description The instant that was asked about, RFC 3339. */
            at: string;
            /** @description Inhibitions that hold it back while their source fires. */
            inhibitions: components["schemas"]["HeldBack"][];
            /** @description The labels that were asked about, the project's included. */
            labels: components["schemas"]["BTreeMap"];
            /** @description Nobody would be told at that instant: no receiver, muted, outside hours or silenced. */
            nobody: boolean;
            /** @description Names of silences that hold it back at that instant. */
            silences: string[];
            /** @description Every branch that takes the alert; at least one. */
            told: components["schemas"]["ToldWay"][];
            /** @description All ways in English. */
            words: string;
        };
        /** @description A program that hosts can run. */
        ExporterProgram: {
            /** @description Variables that are often given, with examples. */
            environment: {
                [key: string]: string;
            };
            /** @description As a spec names it. */
            name: string;
            /** @description Flags that are often given, with examples. */
            parameters: {
                [key: string]: string;
            };
            /**
             * Format: int32
             * @description The port that is known for it.
             */
            port?: number | null;
            /** @description Variables in which it takes a password. */
            secrets: string[];
            /** @description What it is for. */
            title: string;
            /** @description The newest first. */
            versions: components["schemas"]["ProgramVersion"][];
        };
        /** @description Something an operator should look at. */
        FaultLine: {
            /** @description Stable code; its page is `/help/CODE`. */
            code: string;
            /** @description What is wrong and what to do. */
            message: string;
            /** @description What it is about. */
            object: string;
            /** @description Since when. */
            since: string;
        };
        /** @description What happens to one file. */
        FileLine: {
            /** @description There is more of it than is shown. */
            cut: boolean;
            /** @description Unified diff, at most 64 KiB. */
            diff: string;
            /** @description Relative to the component's folder; `process.json` is its process. */
            path: string;
        };
        /** @description What somebody knows and no object says; what is left out stays as it is. */
        FirstStep: {
            /**
             * @description A message has arrived.
             * @default null
             */
            arrived: boolean | null;
            /**
             * @description Nobody needs the list any more.
             * @default null
             */
            closed: boolean | null;
        };
        /** @description What is done already of what a new cluster needs. */
        FirstSteps: {
            /** @description Somebody has got a message. */
            arrived: boolean;
            /** @description Alerts go to the site's own Alertmanager: receivers are notified of what that sends them. */
            elsewhere?: boolean;
            /** @description Machines are monitored besides those of the cluster. */
            monitored: boolean;
            /** @description The site has a name. */
            named: boolean;
            /** @description Something is left, and nobody has closed the list. */
            open: boolean;
            /** @description A receiver that is notified of alerts; none while the alerts of some monitor reach nobody. */
            receiver?: string | null;
            /** @description There is a second administrator, or a backup. */
            spare: boolean;
        };
        /** @description The object that declares something. */
        From: {
            kind: string;
            name: string;
        };
        /** @description Which component is to run in another version. */
        GoBack: {
            /** @description `prometheus`, `alertmanager`, … */
            component: string;
            /** @description Run the newest version again instead, whatever was left. */
            undo?: boolean;
            /** @description The version to run; none = the one before the one that is wanted now. */
            version?: string | null;
        };
        /** @description A check of a service. */
        HealthCheck: {
            CheckID: string;
            /** @description For people. */
            Name: string;
            /** @description The host. */
            Node: string;
            /** @description The same in words. */
            Output: string;
            /** @description Of which instance. */
            ServiceID: string;
            /** @description Of which service. */
            ServiceName: string;
            /** @description How it is now. */
            Status: components["schemas"]["CheckStatus"];
        };
        /** @description A host. */
        HealthNode: {
            /** @description Where it is. */
            Address: string;
            /** @description Name of the cluster. */
            Datacenter: string;
            /** @description What it is called. */
            Node: string;
        };
        /** @description An instance with its checks. */
        HealthService: {
            /** @description Its TTL checks, or else the result of its scrape. */
            Checks: components["schemas"]["HealthCheck"][];
            Node: components["schemas"]["HealthNode"];
            /** @description The instance. */
            Service: components["schemas"]["AgentService"];
        };
        /** @description What can hold an alert back. */
        HeldBack: {
            /** @description Name of the inhibition. */
            name: string;
            /** @description For people; may be empty. */
            title: string;
            /** @description When it does, in English. */
            words: string;
        };
        /**
         * @description A kind of thing that holds back notifications.
         * @enum {string}
         */
        HeldBackBy: "maintenance" | "silence" | "dependency" | "inhibition";
        /** @description A page of the history, newest first. */
        History: {
            /** @description Newest first. */
            items: components["schemas"]["HistoryLine"][];
            /** @description Give it as `cursor` for the next page; none = the end of what is kept. */
            next?: string | null;
        };
        /** @description What happened to one object. */
        HistoryLine: {
            /** @description `create`, `update` or `delete`. */
            action: string;
            actor: string;
            at: string;
            /** @description Unified diff of the object as YAML. */
            diff: string;
            /** @description Kind of the object. */
            kind: string;
            name: string;
            /** @description Revision of the change; several objects may share one. */
            revision: string;
            /** @description Why; may be empty. */
            why: string;
        };
        /** @description The first page to show. */
        HomeChoice: {
            /** @description `manager`, `developer` or `operations`; null = by role. */
            home?: string | null;
        };
        /** @description How to make machines hosts. */
        HostInstaller: {
            /**
             * @description To be run on each machine. It asks for a token of role `host`, or takes its file with
             *     `--token-file`.
             */
            line: string;
            /** @description By which key curl knows the node that answers: `sha256//…`; none where it speaks no TLS. */
            pin?: string | null;
            /** @description Where agents reach the nodes, as `--server` takes them. */
            servers: string[];
            /** @description For PowerShell on a Windows machine, which gets `windows_exporter` instead of an agent. It asks for an API token. */
            windows_line: string;
        };
        /** @description Before and after, as the bundle's promtool and amtool see them. */
        ImportComparison: {
            /** @description What Watchkeep changes on purpose. */
            intended: string[];
            /** @description What could not be compared, and why. It is in no count. */
            not_compared: string[];
            /** @description By the channels that an alert reaches. */
            routes: components["schemas"]["ComparedCount"];
            /** @description By their text. */
            rules: components["schemas"]["ComparedCount"];
            /** @description One sentence: "42 of 42 targets, 26 of 26 rules and all routes are the same". */
            summary: string;
            /** @description By address, parameters, labels, interval and timeout. */
            targets: components["schemas"]["ComparedCount"];
        };
        /** @description One thing to know about a file. */
        ImportFinding: {
            /** @description Stable code, `WK-1234`. */
            code: string;
            /**
             * Format: int32
             * @description Line in the file, from 1, where it is about one.
             */
            line?: number | null;
            /** @description What it is, and what to do about it. */
            message: string;
        };
        /** @description What becomes of files. */
        Imported: {
            comparison?: components["schemas"]["ImportComparison"] | null;
            /** @description It was a dry run: nothing was written. */
            dry_run: boolean;
            /** @description In the order in which they were sent. */
            files: components["schemas"]["ImportedFile"][];
            /** @description Log index of the write; none when nothing was written. */
            index?: string | null;
            /** @description Id of this plan, which agrees to it. */
            plan: string;
            /** @description What could not be checked. */
            warnings: string[];
        };
        /** @description What becomes of one file. */
        ImportedFile: {
            /** @description How its text is written: `UTF-8`, `GB18030`, … */
            encoding: string;
            file: string;
            /** @description `targets`, `rules`, `prometheus`, `alertmanager`, `dashboard`, `resources` or `other`. */
            kind: string;
            /** @description It has problems and changes nothing. */
            left_out: boolean;
            /** @description What was decided for whoever sent it. */
            notes: components["schemas"]["ImportFinding"][];
            /** @description What it becomes. */
            objects: components["schemas"]["ImportedObject"][];
            /** @description What is wrong with it or cannot be held. */
            problems: components["schemas"]["ImportFinding"][];
        };
        /** @description What becomes of one object. */
        ImportedObject: {
            /** @description `create`, `update` or `unchanged`. */
            action: string;
            /** @description Unified diff of its YAML; none where nothing was planned. */
            diff?: string;
            kind: string;
            /** @description Its labels, if it has any. */
            labels?: components["schemas"]["BTreeMap"];
            /**
             * Format: int32
             * @description Line that it begins in, where it has one.
             */
            line?: number | null;
            name: string;
            /** @description Of a dashboard: what becomes of each panel but rows. */
            panels?: components["schemas"]["ImportedPanel"][];
            /** @description What it shall be. */
            spec: Record<string, never>;
        };
        /** @description What becomes of one panel of a dashboard. */
        ImportedPanel: {
            /** @description It is drawn; else its queries are shown as a table. */
            drawn: boolean;
            /**
             * Format: int64
             * @description Its number in the dashboard.
             */
            id?: number | null;
            /** @description Why it is not drawn. */
            reason?: string;
            /** @description May be empty. */
            title: string;
            /** @description `timeseries`, … */
            type: string;
        };
        JobReport: {
            at: string;
            /** Format: int32 */
            exit_code: number;
            /** @description The body of the report. */
            output: string;
        };
        /** @description What a job has reported. Times are RFC 3339. */
        JobStatus: {
            /** @description What the job calls; only for who may change the job. Every node takes it. */
            address?: string | null;
            /** @description When it becomes late: the end of the grace time, extended by outages of the cluster. */
            deadline: string;
            /** @description When the next run is due, without the grace time. */
            due: string;
            /**
             * Format: int64
             * @description How long that took, if it reported its start.
             */
            duration_ms?: number | null;
            last?: components["schemas"]["JobReport"] | null;
            last_failure?: components["schemas"]["JobReport"] | null;
            last_success?: string | null;
            /** @description A report is overdue. */
            late: boolean;
            log?: components["schemas"]["JobReport"] | null;
            /** @description It has neither failed nor is it late, but an outage of the cluster may have lost its report. */
            report_may_be_lost: boolean;
            /** @description Of the oldest run that has not ended. */
            running_since?: string | null;
            /** @description It pushes metrics: below `address`, to `/write` or `/metrics/job/NAME`. */
            sender: boolean;
            /** @description What a sender authenticates with; only for who may change it. */
            token?: string | null;
        };
        /** @description One join token without its secret. */
        JoinTokenLine: {
            /** @description Only for these addresses; empty = any. */
            addresses: string[];
            /** @description Who made it. */
            by: string;
            /** @description RFC 3339. */
            created: string;
            /** @description RFC 3339. */
            expires: string;
            /** @description `formation` for what is kept of the formation token. */
            id: string;
            /** @description What its holder becomes. */
            role: string;
            /** @description `valid`, `used` or `expired`. */
            state: string;
            /**
             * Format: int32
             * @description Machines it still lets in; none = any number.
             */
            uses_left?: number | null;
        };
        /** @description All join tokens. */
        JoinTokens: {
            /** @description By id. */
            items: components["schemas"]["JoinTokenLine"][];
        };
        /** @description The CA and the data key of the cluster. */
        KeysStatus: {
            /** @description Hash of the CA, as new tokens carry it. */
            ca_hash: string;
            /** @description When that stage began, RFC 3339; none = the keys were never replaced. */
            since?: string | null;
            /** @description Of a replacement: `requested`, `trust`, `switch` or `retire`; `done` when none is under way. */
            stage: string;
            /** @description The nodes and programs that have not taken it yet. */
            waiting_for: string[];
        };
        /** @description The language to use. */
        LanguageChoice: {
            /** @description `en` or `zh`; null = what the browser asks for. */
            language?: string | null;
        };
        /** @description What the nodes of a cluster may write for each other to read. */
        Level: {
            /**
             * Format: int32
             * @description Feature level of the cluster: what the oldest binary that may run in it knows.
             */
            level: number;
            /**
             * Format: int32
             * @description Highest level that the answering node's binary knows.
             */
            newest: number;
            next?: components["schemas"]["LevelStep"] | null;
            /**
             * Format: int64
             * @description Seconds from the last exchange of a binary until a step comes by itself; none = only when it
             *     is confirmed.
             */
            wait_s?: number | null;
        };
        /** @description A node that a step waits for. */
        LevelBehind: {
            id: string;
            /**
             * Format: int32
             * @description Highest feature level that its binary knows; none = it does not answer.
             */
            level?: number | null;
            name: string;
        };
        /** @description The step that is meant. */
        LevelConfirmed: {
            /**
             * Format: int32
             * @description Feature level after it, as shown.
             */
            level: number;
        };
        /** @description How long the way back stays open. */
        LevelPace: {
            /**
             * Format: int64
             * @description Seconds from the last exchange of a binary until a step comes by itself, up to a year; null =
             *     only when it is confirmed.
             */
            wait_s?: number | null;
        };
        /** @description A step that waits to be confirmed, or for its time. */
        LevelStep: {
            /** @description Nodes that cannot follow yet; it can be confirmed when there are none. */
            behind: components["schemas"]["LevelBehind"][];
            /** @description What ends with it, in a sentence. */
            ends: string;
            /** @description Fields that can be used after it: `channel: proxy`. */
            fields: string[];
            /** @description Kinds of objects that can be declared after it. */
            kinds: string[];
            /**
             * Format: int32
             * @description Feature level after it.
             */
            level: number;
            /**
             * @description When it comes by itself, if no node is behind then and no binary is exchanged; none = not by
             *     itself, or not known yet.
             */
            rises?: string | null;
        };
        /** @description What changed. */
        LiveEvent: {
            /** @description Log index as of which to read; none for `status`, which is not in the log. */
            index?: string | null;
            /** @description Objects that changed: `target/web-1`. */
            keys: string[];
            /**
             * @description Plurals of kinds, `alerts`, `rules` (their states), `receipts`, `members`, `status`; `*` =
             *     read everything again.
             */
            topics: string[];
        };
        /** @description The blocks of one Prometheus that are not in long-term storage. The last two or three hours are in no block yet. */
        LocalOnlyBlocks: {
            /** @description How many there are. */
            blocks: number;
            /** @description Why they are not known; empty if they are. */
            error: string;
            /** @description The start of the oldest, RFC 3339. */
            from?: string | null;
            /** @description The node's name. */
            node: string;
            /** @description `prometheus`, or that of another shard. */
            program: string;
            /**
             * Format: int64
             * @description Their size in bytes.
             */
            size: number;
            /** @description The end of the newest, RFC 3339. */
            to?: string | null;
        };
        /** @description A text in the portal's languages. */
        LocalText: {
            en: string;
            zh: string;
        };
        /** @description What a machine used, from 0 to 1; none without data. */
        MachineLoad: {
            /** Format: double */
            cpu_average?: number | null;
            /**
             * Format: double
             * @description Of the busiest five minutes; beyond a week, of a longer time.
             */
            cpu_peak?: number | null;
            /**
             * Format: double
             * @description Of the fullest file system.
             */
            disk_peak?: number | null;
            /** @description Of its monitor. */
            id: string;
            /** Format: double */
            memory_average?: number | null;
            /** Format: double */
            memory_peak?: number | null;
            name: string;
            project: string;
        };
        /** @description A join token that was made. It is not shown again. */
        MadeJoinToken: {
            /** @description RFC 3339. */
            expires: string;
            /** @description For `token revoke`. */
            id: string;
            /** @description The token itself, for `up --token-file` or `agent --token-file`. */
            token: string;
            /**
             * Format: int32
             * @description How many machines it lets in.
             */
            uses: number;
        };
        /** @description A password that was made. */
        MadePassword: {
            /** @description It is not shown again. */
            password: string;
            /** @description The account. */
            user: string;
        };
        /** @description A token that was made. It is not shown again. */
        MadeToken: {
            name: string;
            /** @description The token itself: `Authorization: Bearer …` */
            token: string;
        };
        /** @description A link that was made. Its token is not shown again. */
        MadeWallLink: {
            /** @description Of the token, for ending it. */
            name: string;
            /** @description Where people reach the portal, if the settings say so. */
            portal?: string | null;
            /** @description Belongs behind the `#` of the portal's page `/wall`, where no server and no log sees it. */
            token: string;
        };
        /** @description A maintenance that is being written. */
        MaintenanceDraft: {
            /** @description The spec of a `maintenance`. */
            spec: Record<string, never>;
        };
        /** @description What a maintenance would do. */
        MaintenancePreview: {
            /** @description How many of these are covered because they depend on another one. */
            behind: number;
            /** @description How many monitors it covers, with the exporters and probes of machines, and with those behind. */
            covered: number;
            /** @description The project to save it with: the spec's, or else the one that its monitors are of. None = all projects. */
            project?: string | null;
            /** @description Names that match no monitor. */
            unmatched: string[];
            /** @description The open window and the next ones, up to three. */
            windows: components["schemas"]["TimeWindow"][];
        };
        /** @description One maintenance. */
        MaintenanceState: {
            /** @description How many more it covers because they depend on these. */
            behind: number;
            /** @description Who changed it last. */
            by: string;
            /** @description A window is open, and every Alertmanager that responds has its silences. */
            in_effect: boolean;
            /** @description The monitors that it names. */
            monitors: components["schemas"]["NamedMonitor"][];
            /** @description Name of the object. */
            name: string;
            /** @description It is outside of your scope, but covers monitors in it. Then `monitors` lists those, and its texts are empty. */
            outside_scope: boolean;
            /** @description Empty = all projects. */
            project: string;
            /** @description It has a `repeat`. */
            repeats: boolean;
            /** @description `active`, `scheduled` or `finished`. */
            state: string;
            /** @description Its title, or else its name. */
            title: string;
            /** @description Names that match no monitor. */
            unmatched: string[];
            window?: components["schemas"]["TimeWindow"] | null;
        };
        /** @description Maintenances and where they stand. */
        MaintenanceStates: {
            /** @description Open ones first, then by their next start, then finished ones. */
            items: components["schemas"]["MaintenanceState"][];
        };
        /** @description As in a silence's spec. */
        MatcherForm: {
            /** @default true */
            isEqual: boolean | null;
            /** @default false */
            isRegex: boolean | null;
            name: string;
            value: string;
        };
        /** @description One matcher. */
        MatcherPart: {
            /** @description The values of a pattern that is a list of them and nothing more. */
            any_of?: string[] | null;
            /** @description Label name. */
            name: string;
            /** @description `=`, `!=`, `=~` or `!~`. */
            op: string;
            /** @description Value or pattern. */
            value: string;
        };
        /** @description Matchers of a silence that is being written. */
        Matchers: {
            /** @description As in a silence's spec. */
            matchers: components["schemas"]["MatcherForm"][];
        };
        /** @description One member of the cluster. */
        MemberLine: {
            /** @description Address under which the others reach it; empty for people with a scope. */
            address: string;
            /** @description `WK-3025` and what it means, when its state is not that of another node. */
            fault?: string | null;
            /** @description Left out of placement. */
            gone: boolean;
            id: string;
            /**
             * Format: int64
             * @description Log index applied there, when it was last heard of.
             */
            index?: number | null;
            /**
             * Format: int64
             * @description Entries that the answering node had applied and it had not, when it was last heard of.
             */
            lag?: number | null;
            /**
             * Format: int64
             * @description Milliseconds since the answering node last heard of it; none = not since its start.
             */
            last_contact_ms?: number | null;
            /** @description For people. */
            name: string;
            /** @description `leader`, `voter` or `learner`. */
            role: string;
            /** @description `settled`, `joining` or `leaving`. */
            state: string;
            /**
             * @description Hash of its replicated state, when it was last heard of: the same on all nodes at the same
             *     index.
             */
            state_hash?: string | null;
            /**
             * Format: int64
             * @description Log index that `state_hash` is of.
             */
            state_hash_index?: number | null;
            /** @description What it waits for while it joins or leaves: `learner, 1200 entries behind`. */
            text?: string | null;
            /** @description Where its portal answers; empty for people with a scope. */
            url: string;
            /** @description It votes. */
            voter: boolean;
        };
        /** @description All members. */
        Members: {
            /**
             * @description Number and hash of the newest audit record on the answering node, as `NUMBER:HASH`: with
             *     it, written down elsewhere, an export can be checked against later cuts. Empty without any.
             */
            audit_head: string;
            /** @description By name. */
            items: components["schemas"]["MemberLine"][];
        };
        /** @description Where a message leads. */
        MessageLink: {
            /** @description What people call it. */
            title?: string;
            /** @description `https://…` or `http://…` */
            url: string;
        };
        /** @enum {string} */
        MessageSeverity: "critical" | "warning" | "info";
        /** @description One thing that is watched. */
        Monitor: {
            /** @description What is scraped or probed; for an exporter, the host that runs it. */
            address: string;
            /** @description The worst first. */
            alerts: components["schemas"]["MonitorAlert"][];
            /**
             * Format: double
             * @description Share of the last day's checks that found it up, without those in maintenance; none without checks.
             */
            availability?: number | null;
            /** @description The last day in half hours, the oldest first; empty if Prometheus does not respond. */
            day: components["schemas"]["MonitorBucket"][];
            /** @description Names of the alerts that report it down; empty = no alert is set up. */
            down_alerts: string[];
            /** @description Why the last scrape failed, in Prometheus' words. */
            error?: string | null;
            /** @description What keeps its alerts, or some of them, from being notified now. */
            held_back: components["schemas"]["HeldBackBy"][];
            /** @description Unique and stable. */
            id: string;
            /** @description The labels of all its series. */
            labels: components["schemas"]["BTreeMap"];
            /** @description RFC 3339. */
            last_scrape?: string | null;
            /** @description Name of the machine that it is, or runs on. */
            machine?: string | null;
            maintenance?: components["schemas"]["MonitorMaintenance"] | null;
            /** @description Matchers that select its series. */
            matchers: string[];
            /** @description What people call it; not unique. */
            name: string;
            /** @description Who gets those alerts; empty = nobody. */
            notifies: components["schemas"]["MonitorReceiver"][];
            /** @description While no alert is set up: the pack whose alerts would report it down, for `POST /api/v1/packs/{pack}/alerts`. */
            offered_pack?: string | null;
            /** @description The pack that knows things like it. */
            pack?: string | null;
            /** @description Empty if it belongs to none. */
            project: string;
            /** @description What its checks say, in the language of the request. */
            reason: string;
            /** @description Its name among the services of that pack, if the pack declared it. */
            service?: string | null;
            source: components["schemas"]["MonitorSource"];
            /** @description `up`, `degraded` (up, with an alert, silenced or not), `down`, `maintenance` or `unknown`. */
            state: string;
            /** @description `machine`, `website`, `port`, `database`, `service`, `device`, `job` or `application`. */
            type: string;
            usage?: components["schemas"]["MonitorUsage"] | null;
        };
        /** @description An alert about a monitor. */
        MonitorAlert: {
            fingerprint: string;
            name: string;
            severity: string;
            /** @description RFC 3339. */
            starts_at: string;
            /** @description `firing`, `pending`, `silenced` or `inhibited`. */
            state: string;
            /** @description May be empty. */
            summary: string;
        };
        /** @description Half an hour. */
        MonitorBucket: {
            /**
             * Format: double
             * @description None without checks.
             */
            availability?: number | null;
            /** @description A part of it was in maintenance. */
            maintenance: boolean;
        };
        /** @description An alerting rule as it applies to one monitor. */
        MonitorCheck: {
            /** @description Name of the alert. */
            alert: string;
            /**
             * Format: double
             * @description The rule's own number.
             */
            default?: number | null;
            /** @description The rule's own expression. */
            expr: string;
            /** @description How long the condition must hold: the check's `alert_after`, else the rule's `for`. */
            for?: string | null;
            /** @description Name of the rule group. */
            group: string;
            /** @description The alert is switched off for this monitor, apart from the parts that have their own threshold. */
            never: boolean;
            /** @description `<`, `<=`, `>` or `>=`; none if the rule has no number to replace. */
            op?: string | null;
            /** @description May be empty. */
            severity: string;
            /** @description The thresholds that apply, in the order in which they are tried. */
            thresholds: components["schemas"]["CheckThreshold"][];
            /**
             * Format: double
             * @description The number for this monitor, apart from the parts that have their own; none with `never`.
             */
            value?: number | null;
        };
        /** @description The result of a check. */
        MonitorCheckResult: {
            /**
             * Format: double
             * @description How long the check took.
             */
            duration_ms?: number | null;
            /** @description The check began after this request. If none does within 28 seconds, the result is that of the last one. */
            fresh: boolean;
            /** @description In the language of the request. */
            reason: string;
            up: boolean;
        };
        /** @description The maintenance that a monitor is in. */
        MonitorMaintenance: {
            /** @description Empty if it is outside of your scope. */
            name: string;
            /** @description RFC 3339. */
            until: string;
        };
        /** @description What monitoring something does, or would do. */
        MonitorOutcome: components["schemas"]["Applied"] & {
            /** @description What it is called. */
            service: string;
        };
        /** @description A receiver of a monitor's alerts. */
        MonitorReceiver: {
            receiver: string;
            title: string;
        };
        /** @description The object that declares a monitor. */
        MonitorSource: {
            /** @description `host`, `target` or `exporter`. */
            kind: string;
            name: string;
        };
        /** @description What is in use, from 0 to 1. */
        MonitorUsage: {
            /** Format: double */
            cpu?: number | null;
            /**
             * Format: double
             * @description Of the fullest file system.
             */
            disk?: number | null;
            /** Format: double */
            memory?: number | null;
        };
        /** @description A form that is filled in. Never printed. */
        Monitored: {
            /** @description What it is to be called; else it is named after the pack and the place. */
            name?: string | null;
            /** @description Passwords, by field. They become values of secrets and are never shown again. */
            secrets?: {
                [key: string]: string;
            };
            /** @description What was filled in, by field: a text, or a list of texts. */
            values?: Record<string, never>;
        };
        /** @description A page of monitors. */
        Monitors: components["schemas"]["Page_Monitor"] & {
            /** @description When Prometheus responded; none if none did. */
            as_of?: string | null;
        };
        /** @description Something with a title. */
        Named: {
            name: string;
            /** @description For people; may be empty. */
            title: string;
        };
        /** @description A monitor that an object names. */
        NamedMonitor: {
            id: string;
            name: string;
        };
        /** @description A secret for an authenticator app. It is not shown again. */
        NewFactor: {
            /** @description Base32, to type. */
            secret: string;
            /** @description `otpauth://…`, to be shown as a QR code. */
            uri: string;
        };
        /** @description What a new join token is to be. */
        NewJoinToken: {
            /** @description Good for machines at these IP addresses alone; none = for any. */
            addresses?: string[];
            /**
             * Format: int64
             * @description Seconds until it ends: a minute to 30 days.
             */
            expires_in_s?: number;
            /** @description What its holder becomes: `node`, a member of the cluster, or `host`, a monitored machine. */
            role: string;
            /**
             * Format: int32
             * @description How many machines it lets in: 1 to 1000.
             */
            uses?: number;
        };
        /** @description What a receiver is to be told. */
        NewMessage: {
            /** @description At most 10. */
            links?: components["schemas"]["MessageLink"][];
            /** @description Name of the receiver. */
            receiver: string;
            /** @description `critical`, `warning` or `info`, which is the default. */
            severity?: components["schemas"]["MessageSeverity"];
            /** @description At most 10,000 characters. */
            text?: string;
            /** @description One line, at most 200 characters. */
            title: string;
        };
        /** @description What a new token is to be. */
        NewToken: {
            /** @description RFC 3339; none = never. */
            expires?: string | null;
            /** @description Unique among tokens; part of the token itself. */
            name: string;
            /** @description `viewer`, `developer`, `operator`, `admin` or the name of a declared role. */
            role: string;
            /** @description Where: matchers over the dimensions of projects, all of which must hold. None = everywhere. */
            scope?: string[];
            /** @description What it is for. */
            title?: string;
        };
        /** @description What a new link is to show. */
        NewWallLink: {
            /** @description RFC 3339. */
            expires: string;
            /** @description `overview`, `dashboard/NAME` or, of one that comes with the product, `built-in/NAME`. */
            page: string;
            /**
             * @description Matchers over the dimensions of projects, all of which must hold. None = all projects in which
             *     one is at least developer; it is never more than these.
             */
            scope?: string[];
            /** @description Which screen it is for, for people. */
            title: string;
        };
        /** @description One member. */
        NodeLine: {
            /** @description Address under which the others reach it. */
            address: string;
            /** @description Commit of its binary, 7 hex digits; absent before 0.3.0 and for builds outside a checkout. */
            commit?: string | null;
            id: string;
            /**
             * Format: int64
             * @description Log index that `state_hash` is of.
             */
            index?: number | null;
            /** @description RFC 3339; none while never heard of. */
            last_seen?: string | null;
            /** @description For people. */
            name: string;
            /** @description `leader`, `voter` or `learner`. */
            role: string;
            /** @description `ready`, `degraded` (it has faults), `silent` (not heard of), `gone` (left out of placement). */
            state: string;
            /** @description Hash of its replicated state: the same on all nodes at the same index. */
            state_hash?: string | null;
            /** @description Version of its binary; empty while never heard of. */
            version: string;
        };
        /** @description Notifications by how they ended. */
        NotificationCounts: {
            /** Format: int64 */
            delivered: number;
            /** Format: int64 */
            failed: number;
            /**
             * Format: int64
             * @description Still on their way.
             */
            pending: number;
        };
        /** @description Alerts of which others are notified than before. */
        NotifiedLine: {
            /** @description Who will be; empty = nobody. */
            after: components["schemas"]["NotifiedReceiver"][];
            /** @description Who is notified now; empty = nobody. */
            before: components["schemas"]["NotifiedReceiver"][];
            /** @description What else such an alert must be like, as written to Alertmanager; empty = nothing. */
            matchers: string[];
            /** @description Names of projects; an empty one stands for alerts of no project. */
            projects: string[];
            /** @description Severities, the worst first. */
            severities: string[];
        };
        /** @description A receiver, and when it is notified. */
        NotifiedReceiver: {
            /** @description What people call its channels; empty also where they may not be seen. */
            channels: string[];
            /** @description Names of the time intervals within which it is not. */
            except: string[];
            receiver: string;
            /** @description Who is notified after it while nobody takes the alert. */
            steps: components["schemas"]["NotifiedStep"][];
            /** @description For people; its name where it has none. */
            title: string;
            /** @description Names of the time intervals within which alone it is notified; empty = always. */
            within: string[];
        };
        /** @description Who is notified next. */
        NotifiedStep: {
            /** @description So long after whoever was notified before: `10m`. */
            after: string;
            /** @description Title of the receiver; its name where it has none. */
            title: string;
        };
        /** @description Another cluster as this node sees it. */
        ObservedRegion: {
            handed?: components["schemas"]["RegionHanded"] | null;
            last?: components["schemas"]["RegionFigures"] | null;
            lost?: components["schemas"]["RegionLost"] | null;
            /** @description Name of the `region`. */
            name: string;
            /** @description Whether it answers. */
            state: components["schemas"]["RegionState"];
            /** @description For people; may be empty. */
            title: string;
            /** @description Address of its own portal. */
            url: string;
        };
        /** @description A storage elsewhere as every Prometheus sees it. */
        ObservedRemoteStorage: {
            /** @description Name of the `remote-storage`. */
            name: string;
            /** @description Whether old series are read back from it: never along with Thanos. */
            reads: boolean;
            /** @description Every Prometheus that sends there. */
            senders: components["schemas"]["RemoteSender"][];
            /** @description The worst of `senders`. */
            state: components["schemas"]["RemoteState"];
            /** @description The same in a sentence. */
            text: string;
        };
        /** @description A page of rules. */
        ObservedRules: components["schemas"]["Page_ObservedRule"] & {
            /** @description When Prometheus answered; none when none did. */
            as_of?: string | null;
            /** @description Ids of the nodes whose Prometheus answered. */
            replicas: string[];
        };
        /** @description A source as the leader sees it. */
        ObservedSource: {
            /** @description Targets that the last change made. */
            added: number;
            /** @description When it was asked last, RFC 3339. */
            at?: string | null;
            /** @description Targets that the last change changed. */
            changed: number;
            /** @description When targets last changed because of it, RFC 3339. */
            changed_at?: string | null;
            /** @description What is wrong. */
            errors: string[];
            /** @description Targets that it speaks of. */
            found: number;
            /** @description Name of the `source`. */
            name: string;
            /** @description How its list was understood, where that had to be guessed. */
            notes: string[];
            /** @description Targets that the last change removed. */
            removed: number;
            /** @description How it goes. */
            state: components["schemas"]["SourceState"];
            /** @description Fields that people have changed and that stay. */
            stays: number;
            /** @description So many targets would go; none where nothing is held. */
            would_remove?: number | null;
        };
        /** @description A page of targets. */
        ObservedTargets: components["schemas"]["Page_ObservedTarget"] & {
            /** @description When Prometheus answered; none when none did. */
            as_of?: string | null;
            /** @description Id of the node whose Prometheus answered. */
            replica?: string | null;
        };
        /** @description Whoever is on call. */
        OnCall: {
            /** @description Name of the contact. */
            name: string;
            /** @description Name of the rotation. */
            rotation: string;
            /** @description For people; may be empty. */
            title: string;
            /**
             * @description When the next one takes over, RFC 3339; none = not within a year, or they stand in for somebody who
             *     cannot be reached.
             */
            until?: string | null;
        };
        /** @description One day of a rotation, from one handover to the next. */
        OnCallDay: {
            /** @description Name of the contact who is on call at the handover; empty = nobody. */
            contact: string;
            /** @description As the rotation's clocks show it at the handover: `2026-01-05`. */
            date: string;
            /** @description When it begins, RFC 3339. */
            from: string;
            /** @description Whose turn it would be, for people; none = theirs. */
            instead_of?: string | null;
            /** @description Who is on call from the handover on, one after the other; more than one with swaps by the hour. */
            shifts: components["schemas"]["OnCallTurn"][];
            /** @description For people; the name where it has none. */
            title: string;
            /** @description When it ends, RFC 3339. */
            until: string;
        };
        /** @description Who is on call. */
        OnCallList: {
            /** @description The time that was asked about, RFC 3339. */
            at: string;
            /** @description One for each rotation, by name. */
            items: components["schemas"]["OnCallRotation"][];
        };
        /** @description People who take turns. */
        OnCallRotation: {
            /** @description Day by day. */
            days: components["schemas"]["OnCallDay"][];
            /** @description Times in the next four weeks in which nobody is on call, or only a contact who is away. */
            gaps: components["schemas"]["TimeWindow"][];
            name: string;
            next?: components["schemas"]["OnCallTurn"] | null;
            /** @description Who is on call. */
            now: components["schemas"]["OnCallTurn"];
            /** @description Whose it is; empty = it is shared. */
            project: string;
            /** @description For people; its name where it has none. */
            title: string;
            /** @description Whoever is on call has no channel that works: others are notified, if anybody. */
            unreachable: boolean;
        };
        /** @description Somebody on call without a break. */
        OnCallTurn: {
            /** @description Name of the contact; empty = nobody, on a day that is not staffed. */
            contact: string;
            /** @description For people; the name where it has none. */
            title: string;
            /** @description When the next one takes over, RFC 3339; none = not within a year. */
            until?: string | null;
        };
        /** @description How everything in sight is doing. */
        Overview: components["schemas"]["Page_ProjectHealth"] & {
            /** @description Some Alertmanager answered: without, nobody knows what fires. */
            alertmanager: boolean;
            /** @description When Prometheus answered; none when none did. */
            as_of?: string | null;
            /** @description Sums over the projects in scope, the worst first; of those without a department last. */
            departments: components["schemas"]["DepartmentHealth"][];
            /** @description Alerts of no declared project, for people who may see everything and ask for all of it. */
            elsewhere: components["schemas"]["AlertCounts"];
            /**
             * @description Why people may not hear that alerts no longer reach them: `no_channel` (each is some project's),
             *     `one_channel`, `dns` (every channel needs it). None where they do, and for people with a scope.
             */
            lacking?: string | null;
            /** @description Ids of nodes whose Alertmanager did not answer. */
            missing: string[];
            /** @description How many of those there are. */
            n_untold: number;
            /** @description From when on notifications are counted: a day ago, or later where there are too many. */
            notified_since: string;
            /** @description Critical alerts in scope that nobody was told of, the oldest first; at most 20. */
            untold: components["schemas"]["Untold"][];
        };
        /** @description One thing to fill in. */
        PackField: {
            /** @description Few need it: a form folds it away. */
            advanced: boolean;
            /** @description All that it takes; empty = anything. */
            choices: string[];
            /** @description What most take; may be empty. */
            default: string;
            /** @description More than the title says; may be empty. */
            help: string;
            /** @description As it is sent. */
            name: string;
            /** @description It may stay empty. */
            optional: boolean;
            /** @description For people. */
            title: string;
            /** @description `text`, `secret`, `list`, `words`, `hosts`, `project`, `lines`, `headers` or `flag`. */
            type: string;
        };
        /** @description Everything to monitor one kind of thing. */
        PackLine: {
            /** @description What one learns of it. */
            about: string;
            /** @description The dashboard that comes with the product; none where one is declared with the first service. */
            dashboard?: string | null;
            /** @description The form. */
            fields: components["schemas"]["PackField"][];
            /** @description What to prepare, and what one gets: Markdown. */
            manual: string;
            /** @description `mysqld`, `http`, … */
            name: string;
            /** @description A service must be given a name. */
            needs_name: boolean;
            /** @description The program that hosts run for it; none where what is monitored answers by itself. */
            program?: string | null;
            /** @description No bundle of the cluster has that program yet. */
            program_missing: boolean;
            /** @description What is monitored by it, as far as it may be seen. */
            services: components["schemas"]["PackService"][];
            /** @description It is added once, for everything of its kind. */
            single: boolean;
            /** @description What is monitored. */
            title: string;
            /** @description A newer version that a bundle has brought. */
            update?: string | null;
            /** @description None for a built-in one. */
            version?: string | null;
        };
        /** @description One thing that is monitored. */
        PackService: {
            /** @description Unique in its pack. */
            name: string;
            /** @description What was declared for it alone: `exporter/mysqld-db-1`. */
            objects: string[];
        };
        /** @description One page of a list. */
        Page_Alert: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                acknowledged?: components["schemas"]["Acknowledged"] | null;
                /** @description Texts. */
                annotations: {
                    [key: string]: string;
                };
                /** @description Of `resolved`, where it is known: `recovered`, `replaced`, `removed` or `changed`. */
                end_reason?: string | null;
                /** @description Alertmanager's fingerprint of its labels. */
                fingerprint: string;
                /** @description Where the rule can be looked at, as Prometheus wrote it. */
                generator_url: string;
                /** @description Fingerprints of alerts that hold it back. */
                inhibited_by: string[];
                /** @description All labels. */
                labels: components["schemas"]["BTreeMap"];
                maintenance?: components["schemas"]["AlertMaintenance"] | null;
                monitor?: components["schemas"]["AlertMonitor"] | null;
                /** @description The label `alertname`. */
                name: string;
                /** @description It stays open because its target has no data. */
                no_data?: boolean;
                /** @description The label `project`; may be empty. */
                project: string;
                /** @description What became of its notifications, newest first; only for a single alert. */
                receipts: components["schemas"]["Receipt"][];
                /** @description Names of the receivers it is routed to. */
                receivers: string[];
                /** @description The label `severity`; may be empty. */
                severity: string;
                /** @description Ids of silences that hold it back. */
                silenced_by: string[];
                /** @description RFC 3339. */
                starts_at: string;
                /**
                 * @description `firing`, `silenced`, `inhibited`; `pending` for one only Prometheus knows of; `resolved`
                 *     for a single one that is over, `inactive` where it was but pending.
                 */
                state: string;
                /** @description What happened to it, oldest first; only for a single alert. */
                timeline?: components["schemas"]["TimelineEntry"][];
                /** @description RFC 3339. */
                updated_at: string;
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description One page of a list. */
        Page_DashboardLine: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                /** @description It comes with the product and cannot be changed. */
                built_in: boolean;
                /** @description Who made it; empty for built-in ones. */
                by: string;
                /** @description May be empty. */
                description: string;
                /** @description Unique among own ones, and among built-in ones. */
                name: string;
                /** @description How many there are, without rows. */
                panels: number;
                /** @description Whose it is; empty = it is for everybody. */
                project: string;
                tags: string[];
                /** @description For people; the name where it has none. */
                title: string;
                /** @description RFC 3339: its last change; none of built-in ones. */
                updated?: string | null;
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description One page of a list. */
        Page_Monitor: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                /** @description What is scraped or probed; for an exporter, the host that runs it. */
                address: string;
                /** @description The worst first. */
                alerts: components["schemas"]["MonitorAlert"][];
                /**
                 * Format: double
                 * @description Share of the last day's checks that found it up, without those in maintenance; none without checks.
                 */
                availability?: number | null;
                /** @description The last day in half hours, the oldest first; empty if Prometheus does not respond. */
                day: components["schemas"]["MonitorBucket"][];
                /** @description Names of the alerts that report it down; empty = no alert is set up. */
                down_alerts: string[];
                /** @description Why the last scrape failed, in Prometheus' words. */
                error?: string | null;
                /** @description What keeps its alerts, or some of them, from being notified now. */
                held_back: components["schemas"]["HeldBackBy"][];
                /** @description Unique and stable. */
                id: string;
                /** @description The labels of all its series. */
                labels: components["schemas"]["BTreeMap"];
                /** @description RFC 3339. */
                last_scrape?: string | null;
                /** @description Name of the machine that it is, or runs on. */
                machine?: string | null;
                maintenance?: components["schemas"]["MonitorMaintenance"] | null;
                /** @description Matchers that select its series. */
                matchers: string[];
                /** @description What people call it; not unique. */
                name: string;
                /** @description Who gets those alerts; empty = nobody. */
                notifies: components["schemas"]["MonitorReceiver"][];
                /** @description While no alert is set up: the pack whose alerts would report it down, for `POST /api/v1/packs/{pack}/alerts`. */
                offered_pack?: string | null;
                /** @description The pack that knows things like it. */
                pack?: string | null;
                /** @description Empty if it belongs to none. */
                project: string;
                /** @description What its checks say, in the language of the request. */
                reason: string;
                /** @description Its name among the services of that pack, if the pack declared it. */
                service?: string | null;
                source: components["schemas"]["MonitorSource"];
                /** @description `up`, `degraded` (up, with an alert, silenced or not), `down`, `maintenance` or `unknown`. */
                state: string;
                /** @description `machine`, `website`, `port`, `database`, `service`, `device`, `job` or `application`. */
                type: string;
                usage?: components["schemas"]["MonitorUsage"] | null;
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description One page of a list. */
        Page_ObservedRule: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                /** @description Firing, then pending ones, at most 100. */
                active: components["schemas"]["ActiveAlert"][];
                /**
                 * @description Who is notified, by the series that the rule watches in your projects: at most 50, the one that reaches nobody
                 *     first.
                 */
                audiences: components["schemas"]["RuleAudience"][];
                /**
                 * @description Of a rule that came with Watchkeep: `original`, or `changed` by somebody here. None for all
                 *     others.
                 */
                built_in?: string | null;
                /** @description Who changed it. */
                by: string;
                /** @description It is kept, but not run. */
                disabled: boolean;
                /**
                 * Format: double
                 * @description How long it took.
                 */
                evaluation_seconds?: number | null;
                /**
                 * Format: int64
                 * @description How often it fired today and the 29 days before (UTC).
                 */
                fired_30d: number;
                /**
                 * Format: int64
                 * @description How often it fired today and the 6 days before (UTC).
                 */
                fired_7d: number;
                /** @description Name of its rule-group. */
                group: string;
                /** @description `ok`, `err` or `unknown`. */
                health: string;
                /** @description Its place in the group, from 0. */
                index: number;
                /** @description `alerting` or `recording`. */
                kind: string;
                /** @description Why its last evaluation failed; may be empty. */
                last_error: string;
                /** @description RFC 3339; none = never. */
                last_evaluation?: string | null;
                /** @description How many there are. */
                n_active: number;
                /**
                 * @description It fires often and short: at least ten times in 7 days, on average for less than 10
                 *     minutes.
                 */
                noisy: boolean;
                /** @description Of its group. */
                project: string;
                /** @description Titles of the receivers in `audiences`; empty = nobody; none for a recording rule. */
                receivers_words?: string | null;
                /** @description Of the group, for `If-Match`. */
                revision: string;
                /** @description Name of the alert or of the recorded series. */
                rule: string;
                /** @description Its label `severity`, the group's where it has none; may be empty. */
                severity: string;
                /**
                 * @description Only of a rule for all projects that is listed because it watches yours: its definition, as in a `rule-group`.
                 *     You cannot read or change its group.
                 */
                shared?: Record<string, never> | null;
                /**
                 * @description `inactive`, `pending`, `firing`; `unknown` while no replica shows the rule; `disabled` for
                 *     one that is not run.
                 */
                state: string;
                /** @description RFC 3339: when its group was changed. */
                updated: string;
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description One page of a list. */
        Page_ObservedTarget: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                /** @description One of its `spec.targets`. */
                address: string;
                /** @description Why it is down; for a failed scrape, in Prometheus' words. */
                error?: string | null;
                /** @description Its scrape job. */
                job: string;
                /** @description All labels of its series, dimensions included. */
                labels: components["schemas"]["BTreeMap"];
                /** @description RFC 3339. */
                last_scrape?: string | null;
                /** @description Id of the monitor that it is. */
                monitor: string;
                /** @description Name of the declared target. */
                name: string;
                project: string;
                /**
                 * Format: double
                 * @description How long the last scrape took.
                 */
                scrape_ms?: number | null;
                /** @description The other system that said that it is there; none = somebody declared it. */
                source?: string | null;
                /** @description `up`, `down` (the scrape fails, or the website or server behind it), or `unknown` while it has not been scraped. */
                state: string;
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description One page of a list. */
        Page_ProjectHealth: {
            /** @description How many items have which value, before the filter on that same field. */
            facets?: {
                [key: string]: {
                    [key: string]: number;
                };
            };
            /** @description The items of this page. */
            items: {
                alerts: components["schemas"]["AlertCounts"];
                /** @description RFC 3339: since when the oldest critical alert fires. */
                critical_since?: string | null;
                department?: components["schemas"]["Named"] | null;
                environment?: string | null;
                /** @description How often its rules began to fire on each of the last 7 days (UTC), today last. */
                fired: number[];
                /** @description Of the time from `notified_since` on. */
                notifications: components["schemas"]["NotificationCounts"];
                owner?: components["schemas"]["Named"] | null;
                project: string;
                rules: components["schemas"]["RuleCounts"];
                silences: components["schemas"]["SilenceCounts"];
                state: string;
                targets: components["schemas"]["TargetCounts"];
                team?: components["schemas"]["Named"] | null;
                /** @description For people; may be empty. */
                title: string;
                untold?: components["schemas"]["Untold"] | null;
                /** @description Why it is in that state, the worst first; empty = all is well. */
                why: components["schemas"]["Why"][];
            }[];
            /** @description Give it as `cursor` for the next page; none = this is the last. */
            next?: string | null;
            /** @description How many there are over all pages. */
            total: number;
        };
        /** @description What a branch comes from. */
        Part: {
            /** @description Kind of the object that declares it; none for `default`. */
            kind?: string | null;
            /** @description Of a line its place in the policy, from 0. */
            line?: number | null;
            /** @description What an alert must be like; all of them hold. */
            matchers: components["schemas"]["MatcherPart"][];
            /** @description Name of that object; empty for `default`. */
            name: string;
            /** @description Of a team the project it is told of. */
            project?: string | null;
            /** @description For people: its title or, without one, its name; of a line what it takes. */
            title: string;
            /** @description `policy`, `line`, `route`, `team` or `default`. */
            what: string;
            /** @description English. */
            words: string;
        };
        /** @description The password once more: a session left open must not be enough. */
        Password: {
            password: string;
        };
        /** @description Both. */
        PasswordAndCode: {
            code: string;
            password: string;
        };
        /** @description Somebody who is reached. */
        Person: {
            /** @description Name of the contact. */
            name: string;
            /** @description For people; may be empty. */
            title: string;
        };
        /** @description What a silence would hide now. */
        Preview: {
            /** @description The first of them, most severe first. */
            alerts: components["schemas"]["Alert"][];
            /**
             * @description How many of them are critical and of another project than the one it is meant for: the
             *     one its matchers name, else the one most of them belong to.
             */
            critical_elsewhere: number;
            /** @description Alerts it would hide. */
            total: number;
        };
        /** @description One firing. */
        PreviewFiring: {
            /**
             * Format: int64
             * @description From the evaluation that made it fire.
             */
            from_s: number;
            /** @description Of the series, without its name. */
            labels: components["schemas"]["BTreeMap"];
            /**
             * Format: int64
             * @description To the one that ended it; none = it still fires.
             */
            to_s?: number | null;
        };
        /** @description A threshold for the rule, as in the kind `threshold`. */
        PreviewOverride: {
            /** @description Conditions on the alert's labels. */
            matchers?: string[];
            /** @description Names or ids of monitors; none = all. */
            monitors?: string[];
            /**
             * Format: double
             * @description None = the rule's own number.
             */
            value?: number | null;
        };
        /**
         * @description How far to look back.
         * @enum {string}
         */
        PreviewRange: "6h" | "24h" | "7d";
        /** @description A rule as far as it decides when it fires. */
        PreviewRequest: {
            /** @description `PromQL`. */
            expr: string;
            /** @description Prometheus duration. */
            for?: string | null;
            /** @description Prometheus duration. */
            keep_firing_for?: string | null;
            /** @description Whose rule it is. */
            project?: string | null;
            /** @description How far to look back. */
            range?: components["schemas"]["PreviewRange"];
            threshold?: components["schemas"]["PreviewOverride"] | null;
        };
        /** @description A series of the part left of the comparison. */
        PreviewSeries: {
            labels: components["schemas"]["BTreeMap"];
            /** @description Pairs of Unix seconds and value, one a point; no value = none, or none that is finite. */
            values: (number | null)[][];
        };
        /** @description `series OP value` */
        PreviewThreshold: {
            /** @description `==`, `!=`, `>`, `>=`, `<` or `<=`. */
            op: string;
            /** Format: double */
            value: number;
        };
        /** @description Something the author of a rule should know. */
        PreviewWarning: {
            /** @description `nothing`, `foreign`, `mixed`, `coarse`, `bool`; `prometheus` for its own words. */
            code: string;
            /** @description In English. */
            text: string;
            /** @description The project of `foreign` and `mixed`, the seconds of `coarse`; else empty. */
            value: string;
        };
        /** @description What a client sees of a problem (RFC 9457). */
        Problem: {
            /** @description Stable code, `WK-1234`. */
            code: string;
            /** @description What happened this time. */
            detail: string;
            /** @description The single faults, where there are several. */
            errors?: components["schemas"]["ProblemItem"][];
            /** @description What to do about it; in the language of `Accept-Language`. */
            hint: string;
            /** @description Path of the request. */
            instance: string;
            /** @description The log lines of this request carry it. */
            request_id: string;
            /**
             * Format: int32
             * @description HTTP status.
             */
            status: number;
            /** @description One line, the same for all problems of this code; in the language of `Accept-Language`. */
            title: string;
            /** @description `/help/WK-1234` */
            type: string;
        };
        /** @description One thing wrong in what was declared. */
        ProblemItem: {
            /** @description Stable code, `WK-1234`. */
            code: string;
            /**
             * Format: int32
             * @description Column in that line, from 1.
             */
            column?: number | null;
            /**
             * Format: int32
             * @description Line in the text that was sent, from 1, where that is known.
             */
            line?: number | null;
            /** @description What is wrong there. */
            message: string;
            /** @description Where: `rule-group/web/spec/rules/0/expr`. */
            path: string;
        };
        /** @description One version of it. */
        ProgramVersion: {
            /** @description For which machines: `amd64`, `arm64`, `any`. */
            machines: string[];
            /** @description As its origin spells it. */
            version: string;
        };
        /** @description The monitors that a project has today, over the period. */
        ProjectAvailability: {
            /**
             * Format: double
             * @description The average of their shares of checks that found them up; none if there are none.
             */
            availability?: number | null;
            /** @description With `day`: the half hours of the last day that have checks outside of maintenance, the oldest first. */
            day: components["schemas"]["AvailabilityPoint"][];
            /**
             * Format: int64
             * @description Time in maintenance, summed over all of its monitors.
             */
            maintenance_seconds: number;
            /**
             * Format: int32
             * @description Monitors that were checked in the period, outside of maintenance.
             */
            monitors: number;
            /** @description Empty for monitors without a project. */
            project: string;
        };
        /** @description A message that is on its way. */
        PushedMessage: {
            /** @description `GET /api/v1/receipts?fingerprint=ID` tells what became of it. */
            id: string;
            /** @description It was taken before under its key, and is not told again. */
            repeated: boolean;
        };
        /** @description One alert, one instant, and what should be thought to be different. */
        Question: {
            /** @description RFC 3339; none = now. */
            at?: string | null;
            /** @description Objects as `apply` takes them in JSON, thought to be written. */
            changes?: unknown[];
            /**
             * @description Labels of the alert. With `project`, the project's other labels are added where they are
             *     not given.
             */
            labels?: components["schemas"]["BTreeMap"];
        };
        /** @description One channel of a receiver. */
        ReachedChannel: {
            name: string;
            /** @description For people; may be empty. */
            title: string;
            /** @description Addresses with their telling parts left out: `l***@example.org`, `https://host/…`. */
            to: string[];
            /** @description `webhook`, `mail`, … */
            type: string;
        };
        /** @description What became of one notification over one channel to one recipient. */
        Receipt: {
            /** @description `firing`, `repeat` or `resolved`. */
            about: string;
            /** @description What was told, as far as there is room. */
            alerts: components["schemas"]["ReceiptAlert"][];
            /** @description When it was queued. */
            at: string;
            /** @description The latest attempts, oldest first. */
            attempts: components["schemas"]["ReceiptAttempt"][];
            /** @description Over what; empty when the receiver has no channel. */
            channel: string;
            /** @description When it ended; none while pending. */
            ended?: string | null;
            /** @description Also in the header `webhook-id`, after `msg_`, and in a mail's Message-ID. */
            id: string;
            /** @description Delivered by a node without quorum. */
            local: boolean;
            /** @description The receipt of the message that said it. */
            merged_into?: string | null;
            /**
             * Format: int64
             * @description Alerts not named here.
             */
            more: number;
            /**
             * Format: int32
             * @description All attempts.
             */
            n_attempts: number;
            person?: components["schemas"]["ReceiptPerson"] | null;
            /** @description Why, where `state` does not say it. */
            reason: string;
            /**
             * @description Whom: the name of a receiver, `rotation/NAME` for whoever is on call, or `contact/NAME` for the owner
             *     of what it is about; empty when one channel was tried.
             */
            receiver: string;
            /** @description `pending`, `delivered`, `accepted` (the other side queued it), `failed` or `merged`. */
            state: string;
            /** @description Somebody tried the channel; no alert was told. */
            test: boolean;
            /** @description The recipient; empty for channels that have none. */
            to: string;
            /** @description Type of the channel. */
            type: string;
        };
        /** @description An alert as a receipt names it. */
        ReceiptAlert: {
            /** @description Alertmanager's fingerprint. */
            fingerprint: string;
            /** @description Name, severity, instance and dimensions. */
            labels: components["schemas"]["BTreeMap"];
            /** @description The label `alertname`. */
            name: string;
            /** @description The label `project`; may be empty. */
            project: string;
            /** @description The label `severity`; may be empty. */
            severity: string;
            /** @description `firing` or `resolved`. */
            status: string;
        };
        /** @description One attempt. */
        ReceiptAttempt: {
            /** @description The other side's answer in words. */
            answer: string;
            /** @description When it began. */
            at: string;
            /**
             * @description What that comes down to, where it was not taken: `gone`, `credentials`, `keyword`, `too_many`, …
             *     Empty where there is no word for it.
             */
            cause?: string;
            /**
             * Format: int32
             * @description From 1.
             */
            n: number;
            /** @description Id of the node that sent. */
            node: string;
            /** @description `delivered`, `accepted`, `retry`, `limited`, `rejected`, `unknown`, or `sending`. */
            outcome: string;
            /** @description The part of the answer that is the other side's own: a code and its words. */
            said?: string;
            /**
             * Format: int64
             * @description Milliseconds.
             */
            took_ms: number;
        };
        /** @description Somebody who is not told. */
        ReceiptNotTold: {
            /** @description Name of the contact. */
            contact: string;
            /** @description `not_on_call`, `away`, or `unreachable`: it was their turn, but none of their channels worked. */
            why: string;
        };
        /** @description Somebody who is told in person. */
        ReceiptPerson: {
            /** @description Name of the contact. */
            contact: string;
            /** @description Others who take turns with them and are not told. */
            not_told: components["schemas"]["ReceiptNotTold"][];
            /** @description End of the quiet hours for which it waits, or has waited, RFC 3339. */
            quiet_until?: string | null;
            /** @description Name of the rotation that has them on call; empty = a channel names them. */
            rotation: string;
        };
        /** @description A page of receipts. */
        Receipts: {
            /** @description Newest first. */
            items: components["schemas"]["Receipt"][];
            /** @description Give it as `before` for the next page. */
            next?: string | null;
        };
        /** @description Alerts that fire in a region. */
        RegionAlerts: {
            /** @description The same by severity. */
            severities: {
                [key: string]: number;
            };
            /** @description All of them. */
            total: number;
        };
        /** @description A region with its worst alerts and newest receipts. */
        RegionDetail: components["schemas"]["ObservedRegion"] & {
            /** @description Those that fire, the most severe first; at most 100. */
            alerts: components["schemas"]["Alert"][];
            /** @description Newest first; at most 100. */
            receipts: components["schemas"]["Receipt"][];
        };
        /** @description What a region says of itself. */
        RegionFigures: {
            /**
             * Format: int64
             * @description The same in seconds before now.
             */
            age_seconds: number;
            alerts?: components["schemas"]["RegionAlerts"] | null;
            /** @description When, RFC 3339. */
            at: string;
            /** @description As it calls itself. */
            cluster: string;
            /** @description What somebody there should look at. */
            n_faults: number;
            nodes: components["schemas"]["RegionNode"][];
            /** @description Whether it can be changed. */
            quorum: boolean;
        };
        /** @description What became of the rules and dashboards for a region. */
        RegionHanded: {
            /** @description Those for it. */
            n_objects: number;
            /** @description Since when it is so, RFC 3339. */
            since: string;
            /** @description What the region keeps as it is, since people there have declared or changed it. */
            stays: string[];
            /** @description Why it took nothing; empty = it did. */
            trouble: string;
        };
        /** @description A region that does not answer. */
        RegionLost: {
            /** @description `secret`, `token`, `role`, `inside`, `name`, `certificate`, `late`, `silent` or `broken`. */
            meaning: string;
            /** @description What was seen, and where. */
            said: string;
            /** @description RFC 3339. */
            since: string;
            /** @description The same in words, with what to do. */
            text: string;
        };
        /** @description A node of a region. */
        RegionNode: {
            /** @description For people. */
            name: string;
            /** @description `ready`, `degraded`, `silent` or `gone`. */
            state: string;
            /** @description Of its binary. */
            version: string;
        };
        /**
         * @description Whether a region answers.
         * @enum {string}
         */
        RegionState: "reachable" | "lost" | "unknown";
        /** @description A service as clients register it. Field names are read in any case, as Consul does. */
        Registration: {
            /**
             * @description Where it is; none = where the request comes from.
             * @default null
             */
            Address: string | null;
            /** @description A check that the service reports itself: `{"TTL": "30s"}`. */
            Check?: Record<string, never>;
            /**
             * @description Several of them.
             * @default null
             */
            Checks: Record<string, never>[];
            /**
             * @description Unique; the name where there is none.
             * @default null
             */
            ID: string | null;
            /** @default null */
            Meta: components["schemas"]["BTreeMap"] | null;
            /**
             * @description Which service: the scrape job.
             * @default
             */
            Name: string;
            /**
             * Format: int32
             * @default null
             */
            Port: number | null;
            /**
             * @description For clients that ask by them.
             * @default null
             */
            Tags: string[] | null;
        };
        /** @description Gives an alert back. */
        ReleaseAlert: {
            /**
             * @description At most 2,000 characters.
             * @default
             */
            comment: string;
        };
        /** @description The last thing that went wrong with sending. */
        RemoteError: {
            /** @description RFC 3339. */
            at: string;
            /** @description What it comes down to, as in tests. */
            meaning: string;
            /** @description Prometheus' own words. */
            said: string;
            /** @description The same in words. */
            text: string;
        };
        /** @description How one Prometheus does with sending. */
        RemoteSender: {
            /**
             * Format: int64
             * @description Age of what waits to be sent; none while nothing has arrived since it started.
             */
            behind_seconds?: number | null;
            /** @description Its component there: `prometheus`. */
            component: string;
            /**
             * Format: int64
             * @description Samples that were given up for another reason within the last hour.
             */
            dropped: number;
            error?: components["schemas"]["RemoteError"] | null;
            /**
             * Format: int64
             * @description Samples that the storage refused within the last hour.
             */
            failed: number;
            /** @description Name of its node. */
            node: string;
            /**
             * Format: int64
             * @description Samples in its queue; what waits behind that is not counted.
             */
            pending: number;
            /** @description How it does. */
            state: components["schemas"]["RemoteState"];
        };
        /**
         * @description How sending to a storage goes; of several Prometheus that of the worst.
         * @enum {string}
         */
        RemoteState: "current" | "unknown" | "behind" | "losing";
        /** @description A storage that is to be tried. */
        RemoteStorageDraft: {
            /** @description As in a `remote-storage`, saved or not. */
            spec: unknown;
        };
        /** @description What a storage answered to an empty write request. */
        RemoteStorageTest: {
            /**
             * @description What its answer comes down to: `good`, `login`, `path`, `busy`, `broken`, `redirect`, `refused`,
             *     `name`, `certificate`, `late`, `silent` or `inside`.
             */
            meaning: string;
            /** @description Name of the node that asked. */
            node: string;
            /** @description It takes series. */
            ok: boolean;
            /** @description Status and words of the other side, or what kept us from them. */
            said: string;
            /** @description The same in words. */
            text: string;
            /**
             * Format: int64
             * @description Milliseconds.
             */
            took_ms: number;
        };
        /** @description A removal that has begun. */
        Removal: {
            /** @description Who is removed. */
            id: string;
            name: string;
            /** @description `leaving` */
            state: string;
        };
        /** @description A report that need not be saved. */
        ReportDraft: {
            /** @description As an item of `reports` in the settings. */
            report: Record<string, never>;
        };
        /** @description A revert that was done, or would be. */
        Reverted: components["schemas"]["Applied"] & {
            /** @description The revision that undid it; none in a dry run and when everything was as before already. */
            revision?: string | null;
        };
        /**
         * @description One branch of the route tree. Of an alert, the first child that takes it (and those after it
         *     while `continue`) is told; the branch itself only if no child takes it.
         */
        RouteNode: {
            /** @description Time intervals within which alone it tells; empty = always. */
            active_time_intervals: string[];
            /** @description Asked in this order, before the branch itself. */
            children: components["schemas"]["RouteNode"][];
            /** @description Goes on to the next branch after a match. */
            continue: boolean;
            from?: components["schemas"]["From"] | null;
            /** @description Labels that make a group, inherited ones too. */
            group_by: string[];
            /** @description Alertmanager duration, inherited too. */
            group_interval: string;
            /** @description Alertmanager duration, inherited too. */
            group_wait: string;
            /** @description As written to Alertmanager. */
            matchers: string[];
            /** @description Time intervals within which it does not tell. */
            mute_time_intervals: string[];
            /** @description What it comes from. */
            part: components["schemas"]["Part"];
            /** @description Who is told; none = nobody. */
            receiver?: string | null;
            /** @description Alertmanager duration, inherited too. */
            repeat_interval: string;
            /** @description What an alert must be like, in English. */
            words: string;
        };
        /** @description Alerts of a rule that reach the same receivers. */
        RuleAudience: {
            /** @description Of one such alert, for `/api/v1/routes/explain`. */
            labels: components["schemas"]["BTreeMap"];
            /** @description How many projects there are. */
            n_projects: number;
            /**
             * @description The projects that have such series, at most 20; an empty name stands for series without one. Empty for a rule
             *     of all projects that has no series: `receivers` are then all that it could reach.
             */
            projects: string[];
            /** @description Titles of the receivers; empty = nobody. */
            receivers: string[];
        };
        /** @description Who would be notified. */
        RuleAudiences: {
            /** @description At most 50, the one that reaches nobody first. */
            items: components["schemas"]["RuleAudience"][];
        };
        /**
         * @description What is wrong with a rule, and what looks wrong. Paths are relative to the rule; line and
         *     column count within the text of the field.
         */
        RuleChecked: {
            /** @description Keep it from being saved. */
            errors: components["schemas"]["ProblemItem"][];
            /** @description Do not. */
            warnings: components["schemas"]["ProblemItem"][];
        };
        /** @description Declared rules. */
        RuleCounts: {
            /** @description Kept, but not run. */
            disabled: number;
            /** @description Their last evaluation failed. */
            failing: number;
            total: number;
            /** @description Alerting rules with alerts that would notify nobody. */
            untold: number;
        };
        /** @description A rule to look at. */
        RuleDraft: {
            /** @description The project it is to belong to: its labels cannot be set by the rule. */
            project?: string | null;
            /** @description As in a `rule-group`. */
            rule: unknown;
        };
        /** @description One metric. */
        RuleMetric: {
            /** @description One sentence; may be empty. */
            help: string;
            name: string;
            /** @description `counter`, `gauge`, `histogram`, `summary`…; empty where nobody says. */
            type: string;
            /** @description May be empty. */
            unit: string;
        };
        /** @description Metrics that Prometheus has. */
        RuleMetrics: {
            /** @description Best match first. */
            items: components["schemas"]["RuleMetric"][];
            /** @description How many match. */
            total: number;
        };
        /** @description What the rule would have done. Instants are Unix seconds. */
        RulePreview: {
            /** @description Firing at the last point. */
            firing_now: number;
            /** @description At most 500, newest first. */
            firings: components["schemas"]["PreviewFiring"][];
            /**
             * Format: int64
             * @description First point of the grid.
             */
            from_s: number;
            /**
             * Format: int64
             * @description The longest firing; one that goes on counts up to `to_s`.
             */
            longest_s: number;
            /** @description How many there are. */
            n_firings: number;
            /** @description How many there are. */
            n_series: number;
            /** @description Series that fired at least once. */
            n_series_fired: number;
            /** @description Pending at the last point. */
            pending_now: number;
            /** @description At most 20: those that fired, then those that came nearest to it. */
            series: components["schemas"]["PreviewSeries"][];
            /**
             * Format: int64
             * @description Distance of the points, at which the rule was judged.
             */
            step_s: number;
            threshold?: components["schemas"]["PreviewThreshold"] | null;
            /**
             * Format: int64
             * @description Last point.
             */
            to_s: number;
            /** @description What its author should know. */
            warnings: components["schemas"]["PreviewWarning"][];
        };
        /** @description One ready-made rule. `${name}` in the rule's texts stands for a parameter. */
        RuleTemplate: {
            about: components["schemas"]["LocalText"];
            /** @description Templates of a group stand together. */
            group: string;
            /** @description Stable. */
            id: string;
            /** @description Metrics it needs. */
            metrics: string[];
            params: components["schemas"]["TemplateParam"][];
            /** @description As in a rule-group's `rules`. */
            rule: Record<string, never>;
            title: components["schemas"]["LocalText"];
        };
        /** @description Ready-made rules. */
        RuleTemplates: {
            /** @description In the order in which to show them. */
            items: components["schemas"]["RuleTemplate"][];
        };
        /** @description All that a source keeps of a kind. */
        SaidList: {
            /** @description In any order. */
            items: components["schemas"]["SaidObject"][];
        };
        /** @description An object as a source says it. What it leaves out it says nothing of. */
        SaidObject: {
            /** @description Labels. */
            labels?: components["schemas"]["BTreeMap"];
            /** @description Unique in its kind. */
            name: string;
            /** @description Fields of its spec. */
            spec?: Record<string, never>;
        };
        /** @description An alert, with its labels and annotations as `/api/v1/alerts` has them. */
        SampleAlert: {
            /**
             * @default {
             *       "summary": "The disk of db-1 is 95% full"
             *     }
             */
            annotations: {
                [key: string]: string;
            };
            /**
             * @default {
             *       "alertname": "DiskFull",
             *       "instance": "db-1:9100",
             *       "severity": "critical"
             *     }
             */
            labels: {
                [key: string]: string;
            };
            /**
             * @description It is over.
             * @default false
             */
            resolved: boolean;
            /**
             * @description RFC 3339.
             * @default 2026-01-31T08:15:00Z
             */
            since: string;
        };
        /** @description Whether a code is asked for at sign-in. */
        SecondFactor: {
            enabled: boolean;
            /** @description RFC 3339; null = it is not. */
            since?: string | null;
        };
        /** @description A secret's new value. Never printed. */
        SecretValue: {
            /** @description 1 byte to 16 KiB. */
            value: string;
        };
        /** @description Who is signed in. */
        Session: {
            /** @description Kinds of which it may change objects that belong to projects, somewhere at least. */
            changes: string[];
            /** @description Kinds of which it may change all objects, also those that belong to nobody. */
            changes_shared: string[];
            /** @description Titles of the declared roles it has, their names where they have none. */
            declared_roles: string[];
            /** @description The role that is held everywhere; null = none: only `projects` can be seen. */
            everywhere?: string | null;
            /** @description The first page the account chose: `manager`, `developer` or `operations`; null = by role. */
            home?: string | null;
            /** @description Chosen by the account for every browser: `en` or `zh`; null = what the browser asks for. */
            language?: string | null;
            /** @description Names of the projects that can be seen, where that is not everything. */
            projects: string[];
            /**
             * @description `viewer`, `developer`, `operator` or `admin`: the highest, wherever it is held, of declared
             *     roles their base. `none` = none: the account's role is there no more.
             */
            role: string;
            /** @description Where one signs out at the provider who vouched, too; null = nobody did, or offers none. */
            sign_out_url?: string | null;
            /** @description For people. */
            title: string;
            /** @description As the history shows it. */
            user: string;
        };
        /** @description Somebody signed in somewhere. */
        SessionLine: {
            /** @description What the client said it is. */
            agent?: string | null;
            /** @description Since when. */
            created: string;
            /** @description The one that asks. */
            current: boolean;
            /** @description When it ends at the latest. */
            expires: string;
            /** @description Address it was opened from. */
            from?: string | null;
            /** @description Names it in requests; not the cookie. */
            id: string;
            /** @description Last use, at most half an hour old. */
            last: string;
            /** @description Address it was last used from. */
            last_from?: string | null;
            user: string;
        };
        /** @description Sessions, newest use first. */
        Sessions: {
            /** @description Newest use first. */
            items: components["schemas"]["SessionLine"][];
        };
        /** @description The new password. */
        SetPassword: {
            /** @description The current password; needed for one's own. */
            current?: string | null;
            /**
             * @description 10 to 1024 characters, not made of the user's name, not among the first that are guessed;
             *     none = a random one is made and shown once.
             */
            password?: string | null;
        };
        /** @description One shard. */
        ShardLine: {
            /** @description Why it says nothing; empty = it does. */
            error: string;
            /** @description Metrics with most series, the largest first. */
            metrics: components["schemas"]["ShardMetric"][];
            /** @description Nodes with one of its Prometheus, by name. */
            nodes: string[];
            /** @description Who has most samples in each scrape, the largest first. */
            owners: components["schemas"]["ShardOwner"][];
            /**
             * Format: double
             * @description Samples a second, over five minutes.
             */
            samples?: number | null;
            /** @description Whether it scrapes; one that was given up still answers for what it knows. */
            scrapes: boolean;
            /**
             * Format: double
             * @description Series in memory.
             */
            series?: number | null;
            /**
             * Format: int32
             * @description Its number, from 0.
             */
            shard: number;
            /**
             * Format: double
             * @description Targets, the cluster's own programs included.
             */
            targets?: number | null;
        };
        /** @description A metric of a shard. */
        ShardMetric: {
            name: string;
            /**
             * Format: double
             * @description In memory.
             */
            series: number;
        };
        /** @description A part of what a shard scrapes. */
        ShardOwner: {
            /** @description Scrape job. */
            job: string;
            /** @description Whose; empty = nobody's in particular. */
            project: string;
            /**
             * Format: double
             * @description Samples of one scrape of all its targets.
             */
            samples: number;
        };
        /** @description The shards of a cluster; one where targets are not spread. */
        Shards: {
            /**
             * Format: int32
             * @description Over how many the targets were spread before, while both numbers hold; none = nothing moves.
             */
            before?: number | null;
            /** @description The first one first. */
            items: components["schemas"]["ShardLine"][];
            /**
             * Format: int32
             * @description Over how many they are to be spread.
             */
            wanted: number;
        };
        /** @description What signing in takes. */
        SignIn: {
            password: string;
            /** @description Code of the second factor, where the account has one: asked for by `WK-2026`. */
            totp?: string | null;
            /** @description Name of the account. */
            user: string;
        };
        /** @description How far each provider got. */
        SignInChecked: {
            /** @description In the order in which they were tried; what follows a bad one is left out. */
            steps: components["schemas"]["SignInStep"][];
        };
        /** @description One step. */
        SignInStep: {
            /** @description `oidc` or `ldap`. */
            provider: string;
            /** @description What was tried. */
            step: components["schemas"]["Tried"];
            /** @description How it went. */
            went: components["schemas"]["Went"];
            /** @description Why it is bad, in words; holds no secret. */
            why: string;
        };
        /** @description Silences that name the project or one of its dimensions. */
        SilenceCounts: {
            active: number;
            /** @description Of those, that end within the hour. */
            ending: number;
        };
        /** @description One declared silence. */
        SilenceState: {
            /** @description Who changed it last. */
            by: string;
            comment: string;
            /** @description RFC 3339. */
            ends_at: string;
            /** @description Why it does not hold as it should; none = it does. */
            error?: string | null;
            /** @description Alerts it hides now. */
            hides: number;
            /** @description As declared. */
            matchers: components["schemas"]["MatcherForm"][];
            /** @description Names of nodes whose Alertmanager answers and does not have it as declared. */
            missing_on: string[];
            /** @description Name of the object. */
            name: string;
            /** @description RFC 3339. */
            starts_at: string;
            /** @description `active`, `pending` or `expired`. */
            state: string;
        };
        /** @description All declared silences and how they stand. */
        Silences: {
            /** @description How many hide alerts now. */
            active: number;
            /**
             * @description Active ones first, then those that begin later, then ended ones; the next to end first,
             *     the last ended first.
             */
            items: components["schemas"]["SilenceState"][];
        };
        /**
         * @description How the last pull of a source went.
         * @enum {string}
         */
        SourceState: "current" | "unknown" | "partial" | "held" | "failed";
        /** @description The cluster at a glance. Ids are strings: they do not fit into a JavaScript number. */
        Status: {
            /** @description The whole. */
            cluster: components["schemas"]["ClusterLine"];
            /** @description All supervised programs. */
            components: components["schemas"]["ComponentLine"][];
            /** @description Which configuration is live where. */
            configs: components["schemas"]["ConfigLine"][];
            /** @description Programs on their way from upstream; absent while there are none. */
            downloads?: components["schemas"]["DownloadLine"][];
            /** @description What somebody should look at. */
            faults: components["schemas"]["FaultLine"][];
            /** @description Its members, by name. */
            nodes: components["schemas"]["NodeLine"][];
            /** @description Optional programs that the nodes could download: `bundles.download` in the settings decides. */
            offered?: string[];
        };
        /** @description Gaps and overlaps of the blocks in long-term storage. */
        StorageBlocks: {
            /**
             * @description Blocks that another Watchkeep cluster has uploaded, such as that of which this one was restored. Graphs
             *     here show them, too.
             */
            foreign: number;
            /**
             * @description Times of which there is nothing, from no replica, though there is something before and after. The
             *     latest 20, the last one first.
             */
            gaps: components["schemas"]["StorageSpan"][];
            /** @description How many there are in all. */
            gaps_total: number;
            /** @description Times that one Prometheus has in two blocks: Compact halts at them. The latest 20, the last one first. */
            overlaps: components["schemas"]["StorageSpan"][];
            /** @description How many there are in all. */
            overlaps_total: number;
        };
        /** @description How a place did. */
        StorageChecked: {
            /** @description In the order in which they were tried; what follows a bad one is left out, but for deleting. */
            steps: components["schemas"]["StorageStep"][];
        };
        /** @description Compact: merges and deletes blocks in long-term storage. */
        StorageCompact: {
            /**
             * @description Why it has halted, got no further the last time or does not answer, for operators; empty = none of
             *     these.
             */
            error: string;
            /** @description It does nothing any more before somebody has looked at it. */
            halted: boolean;
            /**
             * Format: int64
             * @description Blocks that it has made of others since then.
             */
            made: number;
            /** @description Name of its node. */
            node: string;
            /**
             * Format: int64
             * @description How often it went through all blocks since it started.
             */
            runs: number;
            /**
             * Format: int64
             * @description Compactions that it has planned.
             */
            waiting: number;
        };
        /** @description A node that keeps metrics of years itself, for all. */
        StorageNode: {
            /** @description Why it does not answer; empty = it does. */
            error: string;
            /**
             * Format: int64
             * @description Bytes that its disk has left; none = it does not say.
             */
            free?: number | null;
            node: string;
            /**
             * Format: int64
             * @description Pieces that belong there.
             */
            pieces: number;
            /** @description How it does. */
            state: components["schemas"]["StorageNodeState"];
            /**
             * Format: int64
             * @description Those of them that it still has to look for, and to fetch where they are missing. Each new one is
             *     looked for some minutes later.
             */
            waiting: number;
        };
        /**
         * @description How such a node does.
         * @enum {string}
         */
        StorageNodeState: "ready" | "full" | "new" | "silent" | "missing";
        /** @description A Store: answers graphs from long-term storage. */
        StorageReader: {
            /**
             * Format: int64
             * @description Blocks that it knows there.
             */
            blocks: number;
            /**
             * @description Why it does not answer, or could not look for new blocks the last time, for operators; empty =
             *     neither.
             */
            error: string;
            /**
             * Format: int64
             * @description Blocks there that are not of Watchkeep. It leaves them alone.
             */
            left_out: number;
            /** @description Name of its node. */
            node: string;
        };
        /** @description A time in long-term storage. */
        StorageSpan: {
            /** @description The blocks that overlap. */
            blocks: string[];
            /** @description Its beginning, RFC 3339. */
            from: string;
            /** @description `prometheus`, or that of another shard; none = all of them. */
            program?: string | null;
            /** @description Its end, RFC 3339. */
            to: string;
        };
        /** @description Long-term storage as Thanos' programs see it. */
        StorageState: {
            blocks?: components["schemas"]["StorageBlocks"] | null;
            compact?: components["schemas"]["StorageCompact"] | null;
            /** @description What each Prometheus has that is not in long-term storage; without that, all of its blocks. */
            local_only: components["schemas"]["LocalOnlyBlocks"][];
            /** @description The nodes that keep it themselves; only for `site`. */
            nodes: components["schemas"]["StorageNode"][];
            /** @description Where it is, for people. */
            place: string;
            /** @description Who answers from there. */
            stores: components["schemas"]["StorageReader"][];
            /** @description `s3`, `directory` or `site`; none = no place is declared, and only `local_only` has entries. */
            type?: string | null;
            /** @description What each Prometheus has brought there. */
            uploads: components["schemas"]["StorageUploads"][];
        };
        /** @description One step. */
        StorageStep: {
            /** @description What was tried. */
            step: components["schemas"]["StorageTried"];
            /**
             * Format: int64
             * @description Milliseconds that it took.
             */
            took_ms: number;
            /** @description How it went. */
            went: components["schemas"]["StorageWent"];
            /** @description Why it is not good, in words; holds no secret. */
            why: string;
        };
        /**
         * @description What was tried.
         * @enum {string}
         */
        StorageTried: "secret" | "write" | "read" | "list" | "delete";
        /** @description What a Prometheus has brought to long-term storage. */
        StorageUploads: {
            /**
             * Format: int64
             * @description Blocks since the sidecar started.
             */
            blocks: number;
            /** @description Why uploads fail at the moment, for operators; empty = they do not. */
            error: string;
            /** @description Whether any failed since then. */
            has_failed: boolean;
            /** @description When the last file arrived, RFC 3339; none = not since then. */
            last?: string | null;
            /** @description Name of its node. */
            node: string;
            /** @description `prometheus`, or that of another shard. */
            program: string;
        };
        /**
         * @description How it went.
         * @enum {string}
         */
        StorageWent: "good" | "slow" | "bad";
        /** @description What became of a list. */
        Synced: components["schemas"]["Applied"] & {
            /** @description Hosts whose agents have not enrolled: what is said of them counts once they have and it is said again. */
            missing: string[];
            /**
             * @description Fields that people have changed and that stay so: `host/db-1/labels/environment`; and rule groups and
             *     dashboards that are not the source's: `rule-group/disks`.
             */
            stays: string[];
        };
        /** @description Scraped addresses. */
        TargetCounts: {
            /** @description Of those that are up, the ones with an alert. Left out if there is none. */
            degraded?: number;
            down: number;
            /** @description Left out if there is none. */
            maintenance?: number;
            /** @description Not scraped yet, or nobody says. */
            unknown: number;
            up: number;
        };
        /** @description Targets with the same labels. */
        TargetGroup: {
            /** @description Labels of their series, those of the project included. */
            labels: components["schemas"]["BTreeMap"];
            /** @description `host:port` */
            targets: string[];
        };
        /** @description A template that is not saved yet, and an alert to try it on. */
        TemplateDraft: {
            /** @description Without it, one that is made up. */
            alert?: components["schemas"]["SampleAlert"];
            /** @description As in `spec.template` of a receiver. */
            template: string;
        };
        /** @description Where and why a template fails. */
        TemplateFault: {
            /** @description From 1. */
            line: number;
            /** @description In English. */
            message: string;
        };
        /** @description One value to fill in. */
        TemplateParam: {
            default: string;
            name: string;
            title: components["schemas"]["LocalText"];
            /** @description `%`, `s`, `min`, `h`, `d`, `1/s`, `duration`, `regex` or nothing. */
            unit: string;
        };
        /** @description What a template makes of an alert. */
        TemplatePreview: {
            error?: components["schemas"]["TemplateFault"] | null;
            /** @description What messages say; empty where the usual text is sent. */
            text: string;
        };
        /** @description A test of rules, with promtool's words for what is in `tests`. */
        TestDraft: {
            /**
             * @description Objects as `/api/v1/apply` takes them that are to be in force while the test runs: a rule
             *     group that is not saved yet.
             */
            changes?: unknown[];
            /** @description Prometheus duration; promtool's default is 1 m. */
            evaluation_interval?: string | null;
            /** @description Names of the rule groups under test. */
            rule_groups: string[];
            /** @description promtool's own. */
            tests: {
                [key: string]: unknown;
            }[];
        };
        /** @description How one channel, or one recipient of it, answered. */
        TestResult: {
            /** @description Its answer, or what kept us from one. */
            answer: string;
            /** @description What that comes down to, where it was not taken, as in receipts. */
            cause?: string;
            /** @description Name of the channel. */
            channel: string;
            /** @description The other side took it. */
            ok: boolean;
            /** @description The part of the answer that is the other side's own. */
            said?: string;
            /** @description The recipient; empty for channels that have none. */
            to: string;
            /**
             * Format: int64
             * @description Milliseconds.
             */
            took_ms: number;
            /** @description Type of it. */
            type: string;
        };
        /** @description How a test ended. */
        Tested: {
            /** @description promtool's words. */
            output: string;
            /** @description Everything came out as expected. */
            passed: boolean;
        };
        /** @description A span of time. */
        TimeWindow: {
            /** @description RFC 3339. */
            from: string;
            /** @description RFC 3339. */
            until: string;
        };
        /** @description One thing that happened to an alert. */
        TimelineEntry: {
            at: string;
            /**
             * Format: int32
             * @description Which attempt this was, from 1; only of `sent`.
             */
            attempt?: number | null;
            /** @description Who did it, where people did. */
            by?: string | null;
            /** @description What an answer comes down to, where it was not taken, as in receipts. */
            cause?: string;
            /** @description Over what. */
            channel?: string | null;
            /**
             * @description What came of `delivered`: `delivered`, `accepted` (queued by the other side), `merged`
             *     (another message said it). Of `resolved`: `recovered`, `replaced`, `removed` or `changed`.
             */
            end?: string | null;
            /** @description Who was to be told. */
            receiver?: string | null;
            /** @description The part of an answer that is the other side's own. */
            said?: string;
            /**
             * @description What else there is to say: the answer to an attempt, the reason of a failure, the value with
             *     which it was pending or fired, a comment. May be empty.
             */
            text: string;
            /** @description To whom, where a channel has several: an address. Who was given the alert. */
            to?: string;
            /**
             * @description `pending`, `firing`, `received`, `queued`, `sent`, `delivered`, `failed`, `silenced`,
             *     `resolved`; `inactive` where it was pending and cleared before it fired. What people did:
             *     `acknowledged`, `assigned`, `commented`, `released`.
             */
            what: string;
        };
        /** @description When a token was last used. */
        TokenUse: {
            /** @description Addresses it came from, newest first, at most 8. */
            from: string[];
            /** @description Last use, at most an hour old; none = never. */
            last?: string | null;
            /** @description Name of the token. */
            name: string;
        };
        /** @description Uses of all tokens. */
        TokenUses: {
            /** @description By name. */
            items: components["schemas"]["TokenUse"][];
        };
        /** @description Who is told next of an alert that nobody takes. */
        ToldStep: {
            /** @description So long after whoever was told before: `10m`. */
            after: string;
            on_call?: components["schemas"]["OnCall"] | null;
            /** @description Who is behind it, as far as declared. */
            people: components["schemas"]["Person"][];
            /** @description Name of the receiver, or `rotation/NAME` for whoever is on call. */
            receiver: string;
            /** @description For people; may be empty. */
            receiver_title: string;
        };
        /** @description One way from the root to a receiver. */
        ToldWay: {
            /** @description It would tell at that instant, silences and inhibitions aside. */
            active: boolean;
            /** @description Where the notification goes. */
            channels: components["schemas"]["ReachedChannel"][];
            from?: components["schemas"]["From"] | null;
            /** @description Labels that make a group. */
            group_by: string[];
            /** @description Alertmanager duration. */
            group_interval: string;
            /** @description Alertmanager duration. */
            group_wait: string;
            /** @description Time intervals that mute it at that instant. */
            muted_by: string[];
            on_call?: components["schemas"]["OnCall"] | null;
            /** @description Time intervals within one of which it would tell, if that instant lies outside of them. */
            outside: string[];
            /** @description Its steps; the root only if nothing else takes the alert. */
            path: components["schemas"]["Part"][];
            /** @description Who is behind it, as far as declared. */
            people: components["schemas"]["Person"][];
            /** @description Who is told; none = nobody. */
            receiver?: string | null;
            /** @description For people; may be empty. */
            receiver_title: string;
            /** @description Alertmanager duration. */
            repeat_interval: string;
            /** @description Who is told after it, one after the other, while nobody takes the alert. */
            steps: components["schemas"]["ToldStep"][];
            /** @description English: `policy Night shift → line Critical → receiver on-call`. */
            words: string;
        };
        /** @description The settings of the cluster as they would be. */
        TopologyChange: {
            /** @description Their revision now: refused when somebody has changed them since. */
            if_match?: string | null;
            /** @description `settings` */
            kind: string;
            /** @description As they are. */
            labels: components["schemas"]["BTreeMap"];
            /** @description `default` */
            name: string;
            /** @description What they say. */
            spec: Record<string, never>;
        };
        /** @description Something that goes from one kind of program to another. */
        TopologyFlow: {
            /** @description A program as in the status, or `targets`. */
            from: string;
            /** @description A program as in the status, or `people`, `portal`, `storage`. */
            to: string;
            /** @description `scrape`, `alerts`, `queries` or `blocks`. */
            what: string;
        };
        /** @description A stage of the road. */
        TopologyStage: {
            /** @description What it brings, in a sentence. */
            brings: string;
            change?: components["schemas"]["TopologyChange"] | null;
            /** @description What it costs, in a sentence. */
            costs: string;
            /** @description What is missing for it: `receiver`, `nodes`, `thanos`, `region`, `place` or `fewer_nodes`. */
            needs: string[];
            /** @description Which, as in `here`. */
            topology: string;
        };
        /** @description The topology of a cluster. */
        TopologyState: {
            /** @description What goes from program to program now. */
            flows: components["schemas"]["TopologyFlow"][];
            /** @description Where the cluster is: `single`, `alerting`, `ha`, `sharded`, `federated` or `distributed`. */
            here: string;
            /** @description All stages, in order. */
            stages: components["schemas"]["TopologyStage"][];
        };
        /**
         * @description What was tried.
         * @enum {string}
         */
        Tried: "document" | "keys" | "secret" | "connect" | "bind" | "search";
        /** @description Alerts of one project that would reach nobody. */
        UnroutedLine: {
            /** @description Names of the alerts; empty = any critical alert. */
            alerts: string[];
            /** @description The warning, in English. */
            message: string;
            /** @description Name of the project; empty = no project. */
            project: string;
        };
        /** @description A critical alert that fires, is neither silenced nor inhibited, and that nobody was told of. */
        Untold: {
            /** @description Alertmanager's. */
            fingerprint: string;
            /** @description `failed`: it was tried in vain; `nobody`: there is no notification about it. */
            how: string;
            /** @description The label `alertname`. */
            name: string;
            project: string;
            /** @description RFC 3339: since when it fires. */
            since: string;
        };
        /** @description The newest upgrade of the binary, and what the cluster can go back to. */
        Upgrade: {
            back?: components["schemas"]["UpgradeBuild"] | null;
            plan?: components["schemas"]["UpgradePlan"] | null;
        };
        /** @description A binary of Watchkeep. */
        UpgradeBuild: {
            /**
             * Format: int32
             * @description Highest feature level that it can apply.
             */
            level: number;
            /** @description Sum of the file. */
            sha256: string;
            version: string;
        };
        /** @description What a file held. */
        UpgradeFile: {
            binary?: components["schemas"]["UpgradeBuild"] | null;
            programs?: components["schemas"]["UpgradePrograms"] | null;
            /** @description Id of the key that has signed the bundle. */
            signer?: string | null;
        };
        /** @description How far a node is. */
        UpgradeNode: {
            id: string;
            name: string;
            /**
             * @description `preparing`, `ready`, `exchanging`, `done`, `refused` (it cannot run the binary) or `returned` (it
             *     has tried, and runs the one before).
             */
            state: string;
            /** @description What is in the way; empty for people with a scope. */
            why: string;
        };
        /** @description One upgrade of all nodes. */
        UpgradePlan: {
            /** @description Who wanted it; empty for people with a scope. */
            by: string;
            /** @description All nodes, by name. */
            nodes: components["schemas"]["UpgradeNode"][];
            /** @description Nothing is exchanged: the nodes only say whether they could. */
            rehearsal: boolean;
            /** @description Id of the key that has signed it; none = it was taken by its sum alone. */
            signer?: string | null;
            /** @description Since when. */
            since: string;
            /** @description `running`, `done` or `stopped`. */
            state: string;
            /** @description What is to run. */
            to: components["schemas"]["UpgradeBuild"];
            waits?: components["schemas"]["UpgradeWait"] | null;
            /** @description What has stopped it; empty for people with a scope. */
            why: string;
        };
        /** @description What becomes of the programs of a bundle. */
        UpgradePrograms: {
            /** @description New: all nodes fetch them, and exchange one replica at a time. */
            added: string[];
            /** @description Older than what is known, and left out. */
            older: string[];
            /** @description Known already. */
            present: string[];
        };
        /** @description What an upgrade waits for. */
        UpgradeWait: {
            /** @description Name of the node. */
            node: string;
            /**
             * @description What it has to do: `answer`, `quorum` (answer, since too few others would be left), `file` (fetch
             *     and try the binary), `exchange` or `program` (have it ready, with its state).
             */
            on: string;
            /** @description Which program. */
            program?: string | null;
        };
        /** @description What is to be done. */
        UpgradeWish: {
            /** @description Go back to what ran before, instead. */
            back?: boolean;
            /** @description Exchange nothing: every node fetches the binary and tries whether it runs there. */
            rehearsal?: boolean;
            /** @description Sum of a binary that this node was sent before. */
            sha256?: string | null;
        };
        /** @description Whether the audit is what was written down. */
        Verified: {
            /**
             * Format: int64
             * @description The first one that does not fit.
             */
            broken?: number | null;
            /**
             * Format: int64
             * @description The first one that is kept.
             */
            first: number;
            head: string;
            /**
             * Format: int64
             * @description Number of the last one that fits.
             */
            last: number;
            /**
             * Format: int64
             * @description Records that were read and fit.
             */
            n_records: number;
            /** @description Whether every record fits the one before it. */
            ok: boolean;
            /** @description Why it does not. */
            reason?: string | null;
        };
        /** @description A link of a screen. */
        WallLink: {
            /** @description Who made it. */
            by: string;
            /** @description RFC 3339. */
            created: string;
            /** @description RFC 3339. */
            expires?: string | null;
            /** @description Addresses it came from, newest first, at most 8. */
            from: string[];
            /** @description Last use, at most an hour old; none = never. */
            last?: string | null;
            /** @description Whether it still opens its page: its time is not over, and its maker may show it. */
            live: boolean;
            /** @description Of the token. */
            name: string;
            /** @description `overview`, `dashboard/NAME`, `built-in/NAME` */
            page: string;
            /** @description Matchers; none = all projects that its maker may show. */
            scope: string[];
            /** @description Which screen it is for. */
            title: string;
        };
        /** @description Links of screens. */
        WallLinks: {
            /** @description By name. */
            items: components["schemas"]["WallLink"][];
        };
        /** @description What a screen shows. */
        WallView: {
            /** @description RFC 3339. */
            expires?: string | null;
            /** @description `overview`, `dashboard/NAME`, `built-in/NAME` */
            page: string;
            /** @description Which screen it is. */
            title: string;
            /** @description Of the node that answers: a page of another version is loaded anew. */
            version: string;
        };
        /** @description Components that can go back to an older version. */
        WaysBack: {
            /** @description By name. */
            items: components["schemas"]["WentBack"][];
        };
        /**
         * @description How it went.
         * @enum {string}
         */
        Went: "good" | "bad" | "later";
        /** @description The way from one version of a component to another. */
        WentBack: {
            /** @description The component. */
            component: string;
            /** @description The version that it leaves. */
            from: string;
            /** @description The version that it goes to. */
            to: string;
        };
        /**
         * @description One reason for a state.
         * @enum {string}
         */
        What: "critical_firing" | "all_down" | "warning_firing" | "targets_down" | "monitors_degraded" | "rules_failing" | "no_prometheus" | "no_alertmanager" | "targets_unknown" | "nothing_watched";
        /** @description Why a project is in its state. */
        Why: {
            /** @description How many alerts, targets or rules; 0 where there is nothing to count. */
            count: number;
            what: components["schemas"]["What"];
        };
        /** @description The way of an alert, stage by stage. */
        WhyAnswer: {
            /** @description The instant that was asked about, RFC 3339. */
            at: string;
            /** @description Alertmanager's fingerprint; none where no such alert is remembered. */
            fingerprint?: string | null;
            /** @description The alert that is meant, with all that is known of its labels. */
            labels: components["schemas"]["BTreeMap"];
            /** @description Whether anybody was notified; none = that is no longer known. */
            notified?: boolean | null;
            /** @description In the order in which an alert comes by. */
            steps: components["schemas"]["WhyStep"][];
        };
        /** @description One alert and one instant. */
        WhyQuestion: {
            /** @description RFC 3339; none = now. */
            at?: string | null;
            /**
             * @description Labels of the alert: as many as are needed to tell it from others. Of several the one that
             *     was firing is meant.
             */
            labels?: components["schemas"]["BTreeMap"];
        };
        /** @description One stage. */
        WhyStep: {
            /** @description RFC 3339: since when, where that is known. */
            at?: string | null;
            /** @description What else there is to say; may be empty. */
            more: string;
            /** @description Whom or what it is about; may be empty. `?` is something that you may not see. */
            name: string;
            /** @description `passed`, `stopped`, or `unknown`. */
            verdict: string;
            /**
             * @description `rule`, `rule_dependency`, `rule_disabled`, `rule_missing`, `rule_unnamed`; `fired`, `pending`, `over`, `quiet`,
             *     `forgotten`; `silenced`, `maintenance`, `inhibited`, `parent_down`; `route`, `nobody`, `muted`, `outside`; `acknowledged`;
             *     `delivered`, `merged`, `failed`, `limited`, `quiet_hours`, `waiting`; `grouping`, `too_short`,
             *     `unwatched`, `no_data`, `outside_alertmanager`, `unexplained`; `nothing_sent`,
             *     `sent_forgotten`; `changed`.
             */
            what: string;
            /** @description English. */
            words: string;
        };
        /** @description A department: the coarsest dimension. */
        DepartmentInput: {
            /** @constant */
            kind?: "department";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Department"];
        };
        /** @description A department: the coarsest dimension. */
        DepartmentResource: {
            /** @constant */
            kind: "department";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Department"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        DepartmentPage: {
            items: components["schemas"]["DepartmentResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A person, with the addresses under which they are reached. */
        ContactInput: {
            /** @constant */
            kind?: "contact";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Contact"];
        };
        /** @description A person, with the addresses under which they are reached. */
        ContactResource: {
            /** @constant */
            kind: "contact";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Contact"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ContactPage: {
            items: components["schemas"]["ContactResource"][];
            total: number;
            next?: string | null;
        };
        /** @description People who look after projects together. */
        TeamInput: {
            /** @constant */
            kind?: "team";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Team"];
        };
        /** @description People who look after projects together. */
        TeamResource: {
            /** @constant */
            kind: "team";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Team"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        TeamPage: {
            items: components["schemas"]["TeamResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A project with its owner and the dimension labels its series carry. */
        ProjectInput: {
            /** @constant */
            kind?: "project";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Project"];
        };
        /** @description A project with its owner and the dimension labels its series carry. */
        ProjectResource: {
            /** @constant */
            kind: "project";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Project"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ProjectPage: {
            items: components["schemas"]["ProjectResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A pack that came from a file or a bundle, in the version that its objects were made with. */
        PackDefinitionInput: {
            /** @constant */
            kind?: "pack-definition";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["PackDefinition"];
        };
        /** @description A pack that came from a file or a bundle, in the version that its objects were made with. */
        PackDefinitionResource: {
            /** @constant */
            kind: "pack-definition";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["PackDefinition"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        PackDefinitionPage: {
            items: components["schemas"]["PackDefinitionResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A monitored machine that runs the agent. */
        HostInput: {
            /** @constant */
            kind?: "host";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Host"];
        };
        /** @description A monitored machine that runs the agent. */
        HostResource: {
            /** @constant */
            kind: "host";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Host"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
            observed?: components["schemas"]["ObservedHost"];
        };
        HostPage: {
            items: components["schemas"]["HostResource"][];
            total: number;
            next?: string | null;
        };
        /** @description An exporter out of the bundle, and the hosts that run it. */
        ExporterInput: {
            /** @constant */
            kind?: "exporter";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Exporter"];
        };
        /** @description An exporter out of the bundle, and the hosts that run it. */
        ExporterResource: {
            /** @constant */
            kind: "exporter";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Exporter"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
            observed?: components["schemas"]["OnHosts"];
        };
        ExporterPage: {
            items: components["schemas"]["ExporterResource"][];
            total: number;
            next?: string | null;
        };
        /** @description How a group of targets is scraped (Prometheus' scrape_config). */
        ScrapeJobInput: {
            /** @constant */
            kind?: "scrape-job";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["ScrapeJob"];
        };
        /** @description How a group of targets is scraped (Prometheus' scrape_config). */
        ScrapeJobResource: {
            /** @constant */
            kind: "scrape-job";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["ScrapeJob"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ScrapeJobPage: {
            items: components["schemas"]["ScrapeJobResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Addresses to scrape for a job and a project (one file_sd entry). */
        TargetInput: {
            /** @constant */
            kind?: "target";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Target"];
        };
        /** @description Addresses to scrape for a job and a project (one file_sd entry). */
        TargetResource: {
            /** @constant */
            kind: "target";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Target"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        TargetPage: {
            items: components["schemas"]["TargetResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A job that reports when it has run, such as a backup. */
        JobInput: {
            /** @constant */
            kind?: "job";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Job"];
        };
        /** @description A job that reports when it has run, such as a backup. */
        JobResource: {
            /** @constant */
            kind: "job";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Job"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        JobPage: {
            items: components["schemas"]["JobResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Another system that says which targets there are: Consul, DNS, HTTP SD, or a list at an address. */
        SourceInput: {
            /** @constant */
            kind?: "source";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Source"];
        };
        /** @description Another system that says which targets there are: Consul, DNS, HTTP SD, or a list at an address. */
        SourceResource: {
            /** @constant */
            kind: "source";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Source"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        SourcePage: {
            items: components["schemas"]["SourceResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Storage elsewhere that gets all series, too (Prometheus' remote_write). */
        RemoteStorageInput: {
            /** @constant */
            kind?: "remote-storage";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["RemoteStorage"];
        };
        /** @description Storage elsewhere that gets all series, too (Prometheus' remote_write). */
        RemoteStorageResource: {
            /** @constant */
            kind: "remote-storage";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["RemoteStorage"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RemoteStoragePage: {
            items: components["schemas"]["RemoteStorageResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Another Watchkeep cluster that this one, its centre, looks at. */
        RegionInput: {
            /** @constant */
            kind?: "region";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Region"];
        };
        /** @description Another Watchkeep cluster that this one, its centre, looks at. */
        RegionResource: {
            /** @constant */
            kind: "region";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Region"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RegionPage: {
            items: components["schemas"]["RegionResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Alerting and recording rules of a project (Prometheus' rule group). */
        RuleGroupInput: {
            /** @constant */
            kind?: "rule-group";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["RuleGroup"];
        };
        /** @description Alerting and recording rules of a project (Prometheus' rule group). */
        RuleGroupResource: {
            /** @constant */
            kind: "rule-group";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["RuleGroup"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RuleGroupPage: {
            items: components["schemas"]["RuleGroupResource"][];
            total: number;
            next?: string | null;
        };
        /** @description What rules must do on given series (promtool's test file). */
        RuleTestInput: {
            /** @constant */
            kind?: "rule-test";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["RuleTest"];
        };
        /** @description What rules must do on given series (promtool's test file). */
        RuleTestResource: {
            /** @constant */
            kind: "rule-test";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["RuleTest"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RuleTestPage: {
            items: components["schemas"]["RuleTestResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Another threshold of an alert for some monitors. */
        ThresholdInput: {
            /** @constant */
            kind?: "threshold";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Threshold"];
        };
        /** @description Another threshold of an alert for some monitors. */
        ThresholdResource: {
            /** @constant */
            kind: "threshold";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Threshold"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ThresholdPage: {
            items: components["schemas"]["ThresholdResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Graphs of a project, or for everybody (Grafana's classic dashboard model). */
        DashboardInput: {
            /** @constant */
            kind?: "dashboard";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Dashboard"];
        };
        /** @description Graphs of a project, or for everybody (Grafana's classic dashboard model). */
        DashboardResource: {
            /** @constant */
            kind: "dashboard";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Dashboard"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        DashboardPage: {
            items: components["schemas"]["DashboardResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A password or key for a channel; its value is set apart and never shown. */
        SecretInput: {
            /** @constant */
            kind?: "secret";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Secret"];
        };
        /** @description A password or key for a channel; its value is set apart and never shown. */
        SecretResource: {
            /** @constant */
            kind: "secret";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Secret"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        SecretPage: {
            items: components["schemas"]["SecretResource"][];
            total: number;
            next?: string | null;
        };
        /** @description One way to reach somebody. */
        ChannelInput: {
            /** @constant */
            kind?: "channel";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Channel"];
        };
        /** @description One way to reach somebody. */
        ChannelResource: {
            /** @constant */
            kind: "channel";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Channel"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ChannelPage: {
            items: components["schemas"]["ChannelResource"][];
            total: number;
            next?: string | null;
        };
        /** @description People who take turns at being on call. */
        RotationInput: {
            /** @constant */
            kind?: "rotation";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Rotation"];
        };
        /** @description People who take turns at being on call. */
        RotationResource: {
            /** @constant */
            kind: "rotation";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Rotation"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RotationPage: {
            items: components["schemas"]["RotationResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Who is notified, over which channels. */
        ReceiverInput: {
            /** @constant */
            kind?: "receiver";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Receiver"];
        };
        /** @description Who is notified, over which channels. */
        ReceiverResource: {
            /** @constant */
            kind: "receiver";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Receiver"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        ReceiverPage: {
            items: components["schemas"]["ReceiverResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Which alerts go to which receiver. */
        RouteInput: {
            /** @constant */
            kind?: "route";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Route"];
        };
        /** @description Which alerts go to which receiver. */
        RouteResource: {
            /** @constant */
            kind: "route";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Route"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RoutePage: {
            items: components["schemas"]["RouteResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Times of the week or year (Alertmanager's time interval). */
        TimeIntervalInput: {
            /** @constant */
            kind?: "time-interval";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["TimeInterval"];
        };
        /** @description Times of the week or year (Alertmanager's time interval). */
        TimeIntervalResource: {
            /** @constant */
            kind: "time-interval";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["TimeInterval"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        TimeIntervalPage: {
            items: components["schemas"]["TimeIntervalResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Who is notified of the alerts of projects or departments, by severity and time. */
        PolicyInput: {
            /** @constant */
            kind?: "policy";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Policy"];
        };
        /** @description Who is notified of the alerts of projects or departments, by severity and time. */
        PolicyResource: {
            /** @constant */
            kind: "policy";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Policy"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        PolicyPage: {
            items: components["schemas"]["PolicyResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Alerts that hold back others (Alertmanager's inhibition rule). */
        InhibitionInput: {
            /** @constant */
            kind?: "inhibition";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Inhibition"];
        };
        /** @description Alerts that hold back others (Alertmanager's inhibition rule). */
        InhibitionResource: {
            /** @constant */
            kind: "inhibition";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Inhibition"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        InhibitionPage: {
            items: components["schemas"]["InhibitionResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Alerts held back for a time (Alertmanager's silence). */
        SilenceInput: {
            /** @constant */
            kind?: "silence";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Silence"];
        };
        /** @description Alerts held back for a time (Alertmanager's silence). */
        SilenceResource: {
            /** @constant */
            kind: "silence";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Silence"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        SilencePage: {
            items: components["schemas"]["SilenceResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Times in which monitors notify nobody: once, weekly or monthly. */
        MaintenanceInput: {
            /** @constant */
            kind?: "maintenance";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Maintenance"];
        };
        /** @description Times in which monitors notify nobody: once, weekly or monthly. */
        MaintenanceResource: {
            /** @constant */
            kind: "maintenance";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Maintenance"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        MaintenancePage: {
            items: components["schemas"]["MaintenanceResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Monitors whose alerts are held back while the one they depend on is down. */
        DependencyInput: {
            /** @constant */
            kind?: "dependency";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Dependency"];
        };
        /** @description Monitors whose alerts are held back while the one they depend on is down. */
        DependencyResource: {
            /** @constant */
            kind: "dependency";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Dependency"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        DependencyPage: {
            items: components["schemas"]["DependencyResource"][];
            total: number;
            next?: string | null;
        };
        /** @description The one object `default` with the settings of the cluster. */
        SettingsInput: {
            /** @constant */
            kind?: "settings";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Settings"];
        };
        /** @description The one object `default` with the settings of the cluster. */
        SettingsResource: {
            /** @constant */
            kind: "settings";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Settings"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        SettingsPage: {
            items: components["schemas"]["SettingsResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A role beside the built-in ones: what a built-in one may do, and changing some kinds more. */
        RoleInput: {
            /** @constant */
            kind?: "role";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Role"];
        };
        /** @description A role beside the built-in ones: what a built-in one may do, and changing some kinds more. */
        RoleResource: {
            /** @constant */
            kind: "role";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Role"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        RolePage: {
            items: components["schemas"]["RoleResource"][];
            total: number;
            next?: string | null;
        };
        /** @description A local account. */
        UserInput: {
            /** @constant */
            kind?: "user";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["User"];
        };
        /** @description A local account. */
        UserResource: {
            /** @constant */
            kind: "user";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["User"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        UserPage: {
            items: components["schemas"]["UserResource"][];
            total: number;
            next?: string | null;
        };
        /** @description An API token; its secret is shown once. */
        TokenInput: {
            /** @constant */
            kind?: "token";
            name?: string;
            labels?: {
                [key: string]: string;
            };
            spec: components["schemas"]["Token"];
        };
        /** @description An API token; its secret is shown once. */
        TokenResource: {
            /** @constant */
            kind: "token";
            name: string;
            labels: {
                [key: string]: string;
            };
            spec: components["schemas"]["Token"];
            revision: string;
            /** Format: date-time */
            created: string;
            /** Format: date-time */
            updated: string;
            by: string;
        };
        TokenPage: {
            items: components["schemas"]["TokenResource"][];
            total: number;
            next?: string | null;
        };
        /** @description Spec of a `department`. */
        Department: {
            /** @description For people. */
            title?: string;
            /** @description Name of a contact. */
            owner?: string | null;
        };
        /** @description Spec of a `contact`. */
        Contact: {
            /** @description For people. */
            title?: string;
            /** @description Mail address. */
            mail?: string | null;
            /** @description Telephone number, E.164. */
            phone?: string | null;
            /**
             * @description Names of channels that reach them in person, the preferred one first: whoever is on call is
             *     notified over the first, and over the next where that fails. Mail and text messages go to the
             *     address above, whomever the channel reaches otherwise.
             */
            channels?: string[];
            /** @description When what is not urgent waits for the morning. */
            quiet_hours?: components["schemas"]["QuietHours"] | null;
        };
        /** @description Hours in which somebody is left in peace, unless it is bad: what waits comes together at their end. */
        QuietHours: {
            /** @description `22:00` */
            from: string;
            /** @description `07:00`; the next day where that is earlier. */
            to: string;
            /** @description Their time zone, such as `Europe/Berlin`. None = UTC. */
            zone?: string;
            /**
             * @description The worst severity that waits. What is `critical` waits only if this says so.
             * @default warning
             */
            up_to: components["schemas"]["QuietSeverity"];
        };
        /** @description A severity that may wait. */
        QuietSeverity: "info" | "warning" | "critical";
        /** @description Spec of a `team`. */
        Team: {
            /** @description For people. */
            title?: string;
            /** @description Names of contacts. */
            members?: string[];
            /** @description Name of the receiver that is told of its projects' alerts which no route or policy takes. */
            receiver?: string | null;
        };
        /** @description Spec of a `project`. The dimension fields become labels of all its series. */
        Project: {
            /** @description For people. */
            title?: string;
            /** @description Name of a department. */
            department?: string | null;
            /** @description Name of a contact. */
            owner?: string | null;
            /** @description Free dimension. */
            system?: string | null;
            /** @description Free dimension. */
            module?: string | null;
            /** @description Free dimension, for instance `production`. */
            environment?: string | null;
            /** @description Name of the team that looks after it. Not a label. */
            team?: string | null;
        };
        /** @description Spec of a `pack-definition`: the file of a pack without its `name`. `watchkeep manual packs` describes it. */
        PackDefinition: {
            [key: string]: unknown;
        };
        /** @description Spec of a `host`: a monitored machine that runs the agent. It declares itself when it enrols. */
        Host: {
            /** @description Which agent: 32 hex digits made of its public key. */
            agent: string;
            /** @description Where the nodes reach it: an IP address. Of an outbound host, where it came from when it enrolled. */
            address: string;
            /**
             * Format: uint16
             * @description Port at which it is scraped.
             */
            port?: number;
            /** @description The nodes cannot connect to it, as behind NAT: they scrape it through connections that it opens. */
            outbound?: boolean;
            /** @description For people. */
            title?: string;
        };
        /**
         * @description Spec of an `exporter`: a program out of the cluster's bundles that the agents of hosts run, or the nodes. It listens on
         *     the host's loopback, and Prometheus reaches it through the agent. Its series have the program's name as
         *     `job`, the host's as `instance` and the object's as `exporter`.
         */
        Exporter: {
            /** @description For people. */
            title?: string;
            /** @description Which program: `mysqld_exporter`. */
            program: string;
            /** @description Names of the hosts that run it; one that has not enrolled yet runs it once it has. */
            hosts?: string[];
            /**
             * @description Further hosts: matchers over their labels, all of which must hold. The label `host` is a host's
             *     name: `host=~"db-.*"`.
             */
            matchers?: string[];
            /**
             * @description It runs on the nodes, too, beside each Prometheus: for what nothing may be installed on. Its series have
             *     the object's name as `instance`.
             */
            central?: boolean;
            /**
             * Format: uint16
             * @description Port on the host's loopback; none = a free one.
             */
            port?: number | null;
            /**
             * @description Its flags, without hyphens: `mysqld.address: "127.0.0.1:3306"`. An empty value is a switch. Everybody
             *     on the host can read them.
             */
            parameters?: {
                [key: string]: string;
            };
            /** @description Variables of its environment. */
            environment?: {
                [key: string]: string;
            };
            /** @description Passwords and the like: never in its arguments. */
            secrets?: components["schemas"]["ExporterSecret"][];
            /**
             * @description Other machines that it asks, for a program that does: devices that speak SNMP, say. Each becomes a
             *     target of its own, with its address as `instance`, the host that asks as `host` and this object as
             *     `via`.
             */
            asks?: components["schemas"]["Asked"] | null;
            /** @description Name of the project that it is about: its series carry that project's labels. */
            project?: string | null;
            /** @description Labels put on its series; none of the dimensions a project sets. */
            labels?: {
                [key: string]: string;
            };
        };
        /** @description A secret that an exporter is given: by a file, or in its environment. */
        ExporterSecret: {
            /** @description Name of the secret. */
            secret: string;
            /** @description The flag that gets the path of a file with the value: `config.my-cnf`. */
            parameter?: string | null;
            /** @description The variable that holds the value: `MYSQLD_EXPORTER_PASSWORD`. */
            variable?: string | null;
        };
        /** @description Machines that an exporter queries in place of its own. */
        Asked: {
            /** @description Where it answers for one of them: `/snmp`, `/probe`. */
            path: string;
            /** @description Their addresses, each passed as the parameter `target`. */
            targets: string[];
            /** @description Further parameters: `module: if_mib`. */
            params?: {
                [key: string]: string;
            };
        };
        /**
         * @description Spec of a `scrape-job`: Prometheus' `scrape_config` without `job_name` (it is the object's
         *     name) and without service discovery (targets are objects of their own). Passwords and tokens are
         *     those of secrets: `basic_auth.password_secret` and `authorization.credentials_secret` name one.
         */
        ScrapeJob: {
            [key: string]: unknown;
        };
        /** @description Spec of a `target`: one `file_sd` entry plus its job and project. */
        Target: {
            /** @description Name of a scrape job. */
            job: string;
            /** @description Name of a project. */
            project: string;
            /** @description `host:port`, at least one. */
            targets: string[];
            /** @description Labels put on their series; none of the dimensions a project sets. */
            labels?: {
                [key: string]: string;
            };
            /**
             * Format: uint16
             * @description Number of the shard that scrapes them, from 0; none = the one that their addresses give.
             */
            shard?: number | null;
            /** @description Options for websites, in a job that probes through the nodes' `blackbox_exporter`. */
            check?: components["schemas"]["HttpCheck"] | null;
        };
        /** @description How the addresses of a target are requested, and which responses count as up. */
        HttpCheck: {
            /** @description Accepted status codes and ranges: `200-299`, `401`. None = 200 to 299. */
            status?: string[];
            /** @description Text that the body must contain. */
            contains?: string | null;
            /** @description Text that the body must not contain. */
            excludes?: string | null;
            /** @description A value that the body must have, read as JSON. */
            json?: components["schemas"]["JsonCondition"] | null;
            /** @description None = `GET`. */
            method?: string | null;
            /** @description Body of the request. */
            body?: string | null;
            /** @description Headers of the request. Everybody who sees the target can read them. */
            headers?: {
                [key: string]: string;
            };
            /** @description A user name and password. */
            basic_auth?: components["schemas"]["BasicLogin"] | null;
            /** @description A token. */
            authorization?: components["schemas"]["TokenLogin"] | null;
            /** @description Certificates of the site's authority, as PEM text. None = the public authorities. */
            ca?: string | null;
            /** @description Any certificate is accepted. */
            insecure_skip_verify?: boolean;
            /** @description Time between two checks: `30s`. None = the scrape job's interval. */
            interval?: string | null;
            /** @description How long the site must be down before it alerts: `5m`. None = as the rule says. */
            alert_after?: string | null;
        };
        /** @description A value in a JSON body. */
        JsonCondition: {
            /** @description Field names and list positions, separated by dots: `components.db.status`. */
            path: string;
            /** @description The value as text: `UP`, `true`, `3`. */
            equals: string;
        };
        /** @description A user and the password of a secret. */
        BasicLogin: {
            /** @description Who signs in. */
            username: string;
            /** @description Name of the secret that holds the password. */
            password_secret: string;
        };
        /** @description A token in the header `Authorization`. */
        TokenLogin: {
            /** @description What stands before it; `Bearer` where nothing is said. */
            type?: string | null;
            /** @description Name of the secret that holds the token. */
            credentials_secret: string;
        };
        /** @description Spec of a `job`: something that runs on a schedule and calls an address when it has run. */
        Job: {
            /** @description For people. */
            title?: string;
            /** @description Name of the project that it belongs to. */
            project: string;
            /** @description When it runs: a period such as `1d`, or a cron line such as `30 2 * * *`. */
            schedule: string;
            /** @description Time zone of the cron line, such as `Europe/Berlin`. None = UTC. */
            zone?: string;
            /** @description How long after its due time, or after its start, the report may come. None = `1h`. */
            grace?: string | null;
            /**
             * Format: uint32
             * @description Another number gives it a new address, and ends the old one.
             */
            generation?: number | null;
            /** @description Makes it a sender: it pushes metrics with a token, and each push counts as a run. */
            push?: components["schemas"]["JobPush"] | null;
        };
        /** @description The limits of a job that pushes metrics. */
        JobPush: {
            /**
             * Format: uint32
             * @description Further series are refused. None = 100000.
             */
            max_series?: number | null;
            /** @description A group of the Pushgateway API ends so long after its last push. None = `2d`. */
            expiry?: string | null;
        };
        /**
         * @description Spec of a `source`: another system is asked again and again which targets there are, and they become
         *     `target` objects here.
         */
        Source: {
            /** @description For people. */
            title?: string;
            /** @description What is asked. */
            type: components["schemas"]["SourceType"];
            /** @description Where it is: `http://consul.example:8500`, `https://cmdb.example/hosts.csv`. Not for `dns`. */
            url?: string | null;
            /** @description Consul: its datacentre; none = that of the agent that is asked. */
            datacenter?: string | null;
            /** @description Consul: names of services; none = all but Consul itself. */
            services?: string[];
            /** @description Consul: tags that a service must have, all of them. */
            tags?: string[];
            /** @description Consul: its own filter expression: `Service.Meta.env == "prod"`. */
            filter?: string | null;
            /** @description DNS: names that are looked up: `_http._tcp.example.com`. */
            names?: string[];
            /** @description DNS: which records; `SRV` where nothing is said. */
            record?: components["schemas"]["RecordType"] | null;
            /**
             * Format: uint16
             * @description Port of addresses that have none.
             */
            port?: number | null;
            /** @description Name of the secret with a token: shown to Consul as its own, to others as `Authorization: Bearer`. */
            token_secret?: string | null;
            /** @description User and password, in place of a token. */
            basic_auth?: components["schemas"]["BasicLogin"] | null;
            /** @description Certificates of its authority as PEM text; none = the public ones. */
            ca?: string | null;
            /** @description From one pull to the next; Prometheus duration, at least 5s. */
            interval?: string;
            /** @description Project of what is found; none = each entry says it, in a column or label `project`. */
            project?: string | null;
            /**
             * @description Scrape job of what is found; none = each entry says it, and a service of Consul is its own. One
             *     that is missing is made.
             */
            job?: string | null;
            /** @description Whether targets go that it does not say any more. */
            prune?: boolean;
            /**
             * Format: uint8
             * @description Percent of its targets that may go at once: 0 to 100. More than that, and nothing changes until
             *     somebody lets it pass.
             */
            max_removed?: number;
        };
        /** @description Part of [`Source`]. */
        SourceType: "consul" | "dns" | "http-sd" | "json" | "csv";
        /** @description Part of [`Source`]. */
        RecordType: "SRV" | "A" | "AAAA";
        /**
         * @description Spec of a `remote-storage`: where every Prometheus sends its series to as well, and may read old ones
         *     from. Fields that Prometheus' `remote_write` has, too, are called as there.
         */
        RemoteStorage: {
            /** @description For people. */
            title?: string;
            /** @description Where series are sent to: `https://mimir.example/api/v1/push`. */
            url: string;
            /**
             * @description Which series are sent: matchers over their labels, all of which must hold. `__name__` is the
             *     name of the metric: `__name__=~"job:.*"`. None = all series.
             */
            matchers?: string[];
            /** @description Prometheus' relabelling of what is sent, after `matchers`. */
            write_relabel_configs?: {
                [key: string]: unknown;
            }[];
            /** @description Further headers of each request: `X-Scope-OrgID: shop`. Everybody who reads this object sees them. */
            headers?: {
                [key: string]: string;
            };
            /** @description User and password. */
            basic_auth?: components["schemas"]["BasicLogin"] | null;
            /** @description A token, in place of `basic_auth`. */
            authorization?: components["schemas"]["TokenLogin"] | null;
            /** @description Whom to believe, where the public certificate authorities do not vouch for it. */
            tls_config?: components["schemas"]["RemoteTls"] | null;
            /**
             * Format: uint8
             * @description Version of the remote write protocol: 1, which every storage takes, or 2.
             */
            protocol?: number;
            /** @description How long an answer is waited for; Prometheus duration, 30s where nothing is said. */
            remote_timeout?: string | null;
            /** @description Limits of what waits to be sent. What is not said is chosen for a storage of usual size. */
            queue_config?: components["schemas"]["RemoteQueue"] | null;
            /** @description Reads series back that the Prometheus here do not have any more. Without Thanos only. */
            read?: components["schemas"]["RemoteRead"] | null;
        };
        /** @description How the storage proves who it is. */
        RemoteTls: {
            /** @description Certificates of its authority as PEM text; none = the public ones. */
            ca?: string | null;
            /** @description Name in its certificate, where that is not the one in `url`. */
            server_name?: string | null;
        };
        /** @description Limits of what waits to be sent, for each Prometheus. */
        RemoteQueue: {
            /**
             * Format: uint32
             * @description Samples that wait for each connection: 10000 where nothing is said.
             */
            capacity?: number | null;
            /**
             * Format: uint32
             * @description Connections at the same time, at most: 20 where nothing is said.
             */
            max_shards?: number | null;
            /**
             * Format: uint32
             * @description Connections at the same time, at least.
             */
            min_shards?: number | null;
            /**
             * Format: uint32
             * @description Samples in one request: 2000 where nothing is said.
             */
            max_samples_per_send?: number | null;
            /** @description After so long a request is sent that is not full; Prometheus duration. */
            batch_send_deadline?: string | null;
            /** @description First wait before a request is repeated; Prometheus duration. */
            min_backoff?: string | null;
            /** @description Longest one; Prometheus duration. */
            max_backoff?: string | null;
            /**
             * @description Whether samples are kept and sent again that the storage takes no more of for now (status 429).
             *     They are, unless `false` is said.
             */
            retry_on_http_429?: boolean | null;
            /** @description Samples that are older are not sent any more; Prometheus duration. */
            sample_age_limit?: string | null;
        };
        /** @description Where and how series are read back, with the login, headers and TLS of sending. */
        RemoteRead: {
            /** @description `https://mimir.example/prometheus/api/v1/read` */
            url: string;
            /** @description Ask for times, too, of which the Prometheus here have everything. */
            read_recent?: boolean;
            /**
             * @description Only series with the labels `cluster` and `replica` of the Prometheus that asks, and without these
             *     labels. `false` where the storage has taken one of them away.
             */
            filter_external_labels?: boolean;
        };
        /** @description Spec of a `region`: another Watchkeep cluster whose state, alerts and aggregated series are seen here. */
        Region: {
            /** @description For people. */
            title?: string;
            /** @description Addresses of its portal, one a node: `https://mon1.eu.example:8420`. They are tried in turn. */
            servers: string[];
            /** @description Name of the secret that holds an API token of that cluster. The role `viewer` is enough. */
            token_secret: string;
            /**
             * @description Which of its series are copied here: series selectors, any of which must hold. None = those that
             *     rules there record under names that begin with `region:`.
             */
            federate?: string[];
            /** @description How often they are copied; Prometheus duration, 30s where nothing is said. */
            interval?: string | null;
        };
        /** @description Spec of a `rule-group`: Prometheus' rule group without `name`, plus the project. */
        RuleGroup: {
            /** @description For people; the group's own name where it came from a rule file and is no object name. */
            title?: string;
            /**
             * @description Name of the project that owns it. Its rules read that project's series only, and their results
             *     get its dimension labels. Empty: rules for everybody, whose alerts keep the project of their series.
             * @default
             */
            project: string;
            /**
             * @description Lets the rules of a project read the series of all projects; results from another project's
             *     series keep that project's labels. Only an operator for all projects can set it.
             */
            read_all_projects?: boolean;
            /** @description Prometheus duration; default is the global evaluation interval. */
            interval?: string | null;
            /**
             * Format: uint64
             * @description Highest number of alerts or series a rule may produce; 0 = no limit.
             */
            limit?: number | null;
            /** @description Prometheus duration. */
            query_offset?: string | null;
            /** @description Labels for all rules of the group. */
            labels?: {
                [key: string]: string;
            };
            /** @description Run in this order. */
            rules: components["schemas"]["Rule"][];
        };
        /** @description One rule: exactly one of `alert` and `record`. */
        Rule: {
            /** @description Name of the alert. */
            alert?: string | null;
            /** @description Name of the recorded series. */
            record?: string | null;
            /** @description `PromQL`. */
            expr: string;
            /** @description Prometheus duration: pending this long before firing. */
            for?: string | null;
            /** @description Prometheus duration: stays firing this long after the condition cleared. */
            keep_firing_for?: string | null;
            /** @description Labels of the alert or series. */
            labels?: {
                [key: string]: string;
            };
            /** @description Text of the alert. */
            annotations?: {
                [key: string]: string;
            };
            /** @description Kept, checked and tested, but not run. */
            disabled?: boolean;
        };
        /** @description Spec of a `rule-test`: promtool's test file without `rule_files`. */
        RuleTest: {
            /** @description For people. */
            title?: string;
            /** @description Names of the rule groups under test, at least one. */
            rule_groups: string[];
            /** @description Prometheus duration; promtool's default is 1 m. */
            evaluation_interval?: string | null;
            /** @description promtool's own, at least one. */
            tests: {
                [key: string]: unknown;
            }[];
        };
        /** @description Spec of a `threshold`: another threshold of an alerting rule for some of its series. */
        Threshold: {
            /** @description For people. */
            title?: string;
            /** @description Name of the project whose series it applies to. None = all projects. */
            project?: string | null;
            /** @description Name of the alert: `HostDiskAlmostFull`. */
            alert: string;
            /** @description Names or ids of monitors. None = all monitors of the project. */
            monitors?: string[];
            /** @description Further conditions on the alert's labels, all of which must hold: `mountpoint="/data"`. */
            matchers?: string[];
            /**
             * Format: double
             * @description The number that takes the place of the rule's own. Either this or `never`.
             */
            value?: number | null;
            /** @description The alert never fires for these series. */
            never?: boolean;
        };
        /**
         * @description Spec of a `dashboard`: Grafana's classic JSON model as it was sent, with fields that nobody here
         *     knows, and `project` beside them: the name of the project that owns it. Without one it is for
         *     everybody.
         */
        Dashboard: {
            [key: string]: unknown;
        };
        /** @description Spec of a `secret`. Its value is not part of it: it is set apart and never read back. */
        Secret: {
            /** @description What it is for. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own channels use
             *     it. None = shared, and for shared channels and scrape jobs only.
             */
            project?: string | null;
        };
        /** @description Spec of a `channel`. */
        Channel: {
            /** @constant */
            type: "webhook";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description `http://` or `https://`. */
            url: string;
            /** @description Sent with every request. Not for secrets. */
            headers?: {
                [key: string]: string;
            };
            /** @description Further headers, each with the name of the secret that holds its whole value. */
            secret_headers?: {
                [key: string]: string;
            };
            /** @description What the body looks like. */
            format?: components["schemas"]["WebhookFormat"];
            /**
             * @description The body in Jinja's language, for an address that takes another one. If it cannot be filled in,
             *     the body of `format` is sent.
             */
            template?: string | null;
            /** @description Of the template's body; JSON unless it says something else. */
            content_type?: string | null;
            /** @description Name of the secret that requests are signed with. */
            sign_secret?: string | null;
            /** @description How an answer says that the message was taken, where its status does not. */
            success?: components["schemas"]["WebhookSuccess"] | null;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "mail";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name or address of the mail server. */
            host: string;
            /**
             * Format: uint16
             * @description 587 unless said otherwise.
             * @default 587
             */
            port: number;
            /**
             * @description How the connection is protected.
             * @default starttls
             */
            tls: components["schemas"]["MailTls"];
            /** @description Certificates of a private CA as PEM, trusted beside the usual ones for this channel. */
            ca?: string | null;
            /** @description Account on the mail server; none = no authentication. */
            username?: string | null;
            /** @description Name of the secret that holds the account's password. */
            password_secret?: string | null;
            /**
             * @description Where an application gets its tokens (OAuth 2.0, client credentials), for a server that takes no
             *     passwords, such as Microsoft 365. `password_secret` then holds the secret of the application.
             */
            token_url?: string | null;
            /** @description ID of that application. */
            client_id?: string | null;
            /** @description What its tokens are for. */
            token_scope?: string;
            /** @description Sender: `Watchkeep <alerts@example.org>`. */
            from: string;
            /** @description Addresses of recipients. */
            to?: string[];
            /** @description Names of contacts with a mail address. */
            contacts?: string[];
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "dingtalk-robot";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /**
             * @description Name of the secret that holds the robot's access token: what follows `access_token=` in the
             *     address that DingTalk shows.
             */
            token_secret: string;
            /** @description Name of the secret that messages are signed with (`SEC…`), where the robot asks for that. */
            sign_secret?: string | null;
            /** @description In every message, where the robot asks for a keyword. */
            keyword?: string;
            /**
             * @description Who is mentioned when something fires: phone numbers or user ids as DingTalk has them, or
             *     `all`.
             */
            mention?: string[];
            /** @description Another address for a private deployment. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "wecom-robot";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the robot's address, whole as WeCom shows it. */
            address_secret: string;
            /**
             * @description Who is mentioned when something fires: phone numbers or user ids as WeCom has them, or
             *     `all`.
             */
            mention?: string[];
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "feishu-robot";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the bot's address, whole as Feishu or Lark shows it. */
            address_secret: string;
            /** @description Name of the secret that messages are signed with, where the bot asks for that. */
            sign_secret?: string | null;
            /** @description In every message, where the bot asks for a keyword. */
            keyword?: string;
            /** @description Who is mentioned when something fires: open ids (`ou_…`) or user ids, or `all`. */
            mention?: string[];
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "slack";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the webhook's address, whole as Slack shows it. Empty for a bot. */
            address_secret?: string;
            /**
             * @description Name of the secret that holds the token of a bot (`xoxb-…`), in place of an address: its messages say
             *     later who has taken their alert.
             */
            token_secret?: string | null;
            /** @description Id of the channel that the bot writes to (`C…`). */
            chat?: string;
            /** @description Another address of Slack for the bot. */
            url?: string;
            /**
             * @description Who is mentioned when something fires: ids of members (`U…`) or groups (`S…`), `here` or
             *     `channel`.
             */
            mention?: string[];
            /**
             * @description Name of the secret that holds the signing secret of the Slack app: the button of a message then acknowledges the alert where it
             *     stands. None = it opens a page for that.
             */
            callback_secret?: string | null;
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "telegram";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the bot's token, as `@BotFather` gives it. */
            token_secret: string;
            /**
             * @description Where it writes: the id of a chat (of groups it begins with `-`), or `@name` of a public
             *     channel.
             */
            chat: string;
            /**
             * Format: uint32
             * @description Number of a topic, in groups that have them.
             */
            thread?: number | null;
            /** @description Who is mentioned when something fires: user names without `@`. */
            mention?: string[];
            /**
             * @description Name of the secret that holds the `secret_token` that the bot's webhook was set with: the button of a message then acknowledges the alert where it
             *     stands. None = it opens a page for that.
             */
            callback_secret?: string | null;
            /** @description Another address for a Bot API server of one's own. */
            url?: string;
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "teams";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the workflow's address, whole as Teams shows it. */
            address_secret: string;
            /**
             * @description Who is mentioned when something fires: the names they sign in with, like
             *     `ann@corp.example`.
             */
            mention?: string[];
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "discord";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the webhook's address, whole as Discord shows it. */
            address_secret: string;
            /**
             * @description Who is mentioned when something fires: ids of members, ids of roles after `&`, `here` or
             *     `everyone`.
             */
            mention?: string[];
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "ntfy";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description What people subscribe to. */
            topic: string;
            /** @description Name of the secret that holds an access token (`tk_…`), where the server asks for one. */
            token_secret?: string | null;
            /** @description Address of a server of one's own. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "gotify";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Address of the server. */
            url: string;
            /** @description Name of the secret that holds the application's token. */
            token_secret: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "bark";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the device's key, as the app shows it. */
            token_secret: string;
            /**
             * @description Name of the secret that holds the key of 16, 24 or 32 characters under which the app decrypts
             *     (AES, CBC, PKCS#7): the server and Apple read nothing then.
             */
            encrypt_secret?: string | null;
            /** @description Address of a server of one's own. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "pagerduty";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of the secret that holds the integration key of the service. */
            token_secret: string;
            /**
             * @description Name of the secret of a webhook in PagerDuty: who acknowledges an incident there then has its alert
             *     here, too.
             */
            callback_secret?: string | null;
            /** @description Another address: `https://events.eu.pagerduty.com` in Europe. */
            url?: string;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "syslog";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name or address of the server. */
            host: string;
            /**
             * Format: uint16
             * @description 514 unless said otherwise, and 6514 with TLS.
             */
            port?: number | null;
            /** @description How messages get there. */
            transport?: components["schemas"]["SyslogTransport"];
            /** @description What they are filed under there. */
            facility?: components["schemas"]["SyslogFacility"];
            /** @description The server's CA or its own certificate as PEM; without it the public authorities count. */
            ca?: string | null;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "exec";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Name of a file in the folder that each node's conf file names as `programs`. */
            program: string;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "wecom-app";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the company (`ww…`). */
            corp_id: string;
            /**
             * Format: uint32
             * @description Number of the application, which WeCom calls AgentId.
             */
            agent_id: number;
            /** @description Name of the secret that holds the application's secret. */
            app_secret: string;
            /** @description User ids of members, or `all`. */
            users?: string[];
            /** @description Numbers of departments. */
            departments?: number[];
            /** @description Numbers of tags. */
            tags?: number[];
            /**
             * @description Name of the secret that holds the `Token` and the `EncodingAESKey` for receiving messages, with a
             *     blank between them: a message about one alert is then a card whose button acknowledges it. Cards are
             *     not shown to those who read in WeChat. None = text with links.
             */
            callback_secret?: string | null;
            /** @description Another address for a private deployment. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "dingtalk-app";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Key of the application (`ding…`), which DingTalk also calls Client ID. */
            app_id: string;
            /** @description Name of the secret that holds the application's secret. */
            app_secret: string;
            /**
             * Format: uint64
             * @description Number of the application, which DingTalk calls AgentId: messages are work notifications.
             */
            agent_id?: number | null;
            /** @description Code of the application's robot, in place of `agent_id`: messages stand in the chat with it. */
            robot_code?: string | null;
            /** @description User ids of those whom it writes to. Each has a delivery of its own. */
            to: string[];
            /** @description Another address for a private deployment. */
            url?: string | null;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "feishu-app";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the application (`cli_…`). */
            app_id: string;
            /** @description Name of the secret that holds the application's secret. */
            app_secret: string;
            /**
             * @description Whom it writes to: ids of groups (`oc_…`) and people (`ou_…`), mail addresses or user ids. Each
             *     has a delivery of its own.
             */
            to: string[];
            /**
             * @description Name of the secret that holds the application's verification token, and after a blank its `Encrypt
             *     Key` if it has one: the button of a message then acknowledges the alert where it stands. None = it
             *     opens a page for that.
             */
            callback_secret?: string | null;
            /** @description Another address: `https://open.larksuite.com` for Lark. */
            url?: string;
            /** @description Whether messages have a picture of the graph of what the alert watches. */
            picture?: boolean;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "wechat";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the account (`wx…`). */
            app_id: string;
            /** @description Name of the secret that holds the account's secret. */
            app_secret: string;
            /** @description Id of the template. */
            template: string;
            /** @description What stands in the fields of the template, by their names: `thing1: name`. */
            params?: {
                [key: string]: components["schemas"]["TemplateWord"];
            };
            /** @description Open ids of followers. Each has a delivery of its own. */
            to: string[];
            /**
             * @description Name of the secret that holds the token of the account's server configuration: WeChat then says which
             *     followers did not get a message, and another channel takes over.
             */
            callback_secret?: string | null;
            /** @description Another address. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "aliyun-sms";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the access key. */
            key_id: string;
            /** @description Name of the secret that holds the access key's secret. */
            key_secret: string;
            /** @description The approved signature that each message begins with. */
            sign_name: string;
            /** @description Code of the approved template (`SMS_…`). */
            template: string;
            /** @description What stands in the template's variables, by their names: `host: instance`. */
            params?: {
                [key: string]: components["schemas"]["TemplateWord"];
            };
            /** @description Telephone numbers. Each has a delivery of its own. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /** @description Another address: `https://dysmsapi.ap-southeast-1.aliyuncs.com` abroad. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "tencent-sms";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the API key (`AKID…`). */
            key_id: string;
            /** @description Name of the secret that holds the API key's secret. */
            key_secret: string;
            /** @description Number of the application, which Tencent calls SdkAppId. */
            app_id: string;
            /** @description The approved signature that each message begins with. */
            sign_name: string;
            /** @description Number of the approved template. */
            template: string;
            /** @description What stands in the template's variables, in their order. */
            params?: components["schemas"]["TemplateWord"][];
            /** @description Telephone numbers. Each has a delivery of its own. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /** @description Where the service runs. */
            region?: string;
            /** @description Another address. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "twilio-sms";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the account (`AC…`). */
            account: string;
            /** @description Name of the secret that holds the account's auth token. */
            token_secret: string;
            /** @description The number or name that messages come from, or the id of a messaging service (`MG…`). */
            from: string;
            /** @description Telephone numbers. Each has a delivery of its own. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /** @description Another address: `https://api.ie1.twilio.com` in Ireland. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default true
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "aliyun-voice";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the access key. */
            key_id: string;
            /** @description Name of the secret that holds the access key's secret. */
            key_secret: string;
            /** @description Code of the approved text (`TTS_…`). */
            template: string;
            /** @description What stands in the text's variables, by their names: `host: instance`. */
            params?: {
                [key: string]: components["schemas"]["TemplateWord"];
            };
            /** @description The number that the telephone shows; without it one that Aliyun's customers share. */
            from?: string | null;
            /** @description Telephone numbers. Each is called by itself. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /** @description Another address. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default false
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "tencent-voice";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the API key (`AKID…`). */
            key_id: string;
            /** @description Name of the secret that holds the API key's secret. */
            key_secret: string;
            /** @description Number of the application, which Tencent calls SdkAppId. */
            app_id: string;
            /** @description Number of the approved text. */
            template: string;
            /** @description What stands in the text's variables, in their order. */
            params?: components["schemas"]["TemplateWord"][];
            /** @description Telephone numbers. Each is called by itself. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /**
             * @description Name of a secret that the address for callbacks ends with (`?key=`): Tencent then says which calls nobody
             *     answered, and another channel takes over.
             */
            callback_secret?: string | null;
            /** @description Where the service runs. */
            region?: string;
            /** @description Another address. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default false
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        } | {
            /** @constant */
            type: "twilio-voice";
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes
             *     and policies use it. None = shared.
             */
            project?: string | null;
            /** @description Id of the account (`AC…`). */
            account: string;
            /** @description Name of the secret that holds the account's auth token. */
            token_secret: string;
            /** @description The number that calls come from. */
            from: string;
            /** @description Telephone numbers. Each is called by itself. */
            to?: string[];
            /** @description Names of contacts with a telephone number. */
            contacts?: string[];
            /** @description Whether pressing 1 during a call acknowledges the alert. Twilio has to reach the portal for that. */
            acknowledge?: boolean;
            /** @description Another address: `https://api.ie1.twilio.com` in Ireland. */
            url?: string;
            /** @description What the message is written in, around the alerts' own texts. */
            language?: components["schemas"]["Language"];
            /** @description Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time. */
            location?: string | null;
            /**
             * @description Whether resolved alerts are sent too.
             * @default false
             */
            send_resolved: boolean;
            /**
             * Format: uint32
             * @description Whole exchange, in seconds: 1 to 120.
             * @default 30
             */
            timeout_seconds: number;
            /**
             * Format: uint32
             * @description The most messages or calls that this channel sends in 24 hours; for channels that
             *     cost money, 100 unless set.
             */
            daily_limit?: number | null;
        };
        /** @description The body of a webhook's requests. */
        WebhookFormat: "watchkeep" | "alertmanager";
        /** @description What the JSON of a good answer says. */
        WebhookSuccess: {
            /** @description Name of the field; `data.code` is `code` within `data`. */
            field: string;
            /** @description What it is then. */
            equals: components["schemas"]["WebhookValue"];
        };
        /** @description A plain value of JSON. */
        WebhookValue: boolean | number | string;
        /** @description A language there are texts in. */
        Language: "en" | "zh";
        /** @description How the connection to a mail server is protected. */
        MailTls: "starttls" | "tls" | "none";
        /** @description How messages get to a syslog server. */
        SyslogTransport: "tcp" | "tls" | "udp";
        /** @description What a syslog server files messages under. */
        SyslogFacility: "user" | "daemon" | "local0" | "local1" | "local2" | "local3" | "local4" | "local5" | "local6" | "local7";
        /** @description What stands in a variable of a template that a service has approved. */
        TemplateWord: "status" | "name" | "severity" | "instance" | "summary" | "count" | "time" | "receiver" | "cluster";
        /** @description Spec of a `rotation`: people who are on call one after the other. */
        Rotation: {
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own receivers and
             *     policies use it. None = shared.
             */
            project?: string | null;
            /** @description Names of contacts in the order of their turns, at least one. */
            contacts: string[];
            /**
             * @description The unit of a shift's length.
             * @default week
             */
            every: components["schemas"]["TurnLength"];
            /**
             * Format: uint16
             * @description How many days or weeks a shift lasts, 1 to 365. None = 1.
             */
            length?: number | null;
            /**
             * @description The days that are staffed, each from its handover to the next. On the others nobody is on call, and shifts in
             *     days do not count them. None = all.
             */
            weekdays?: components["schemas"]["Weekday"][];
            /** @description A day on which a turn of the first contact begins: `2026-01-05`. */
            starts: string;
            /**
             * @description When one hands over to the next: `09:00`, which is the default.
             * @default 09:00
             */
            handover: string;
            /** @description Time zone of `handover`, such as `Europe/Berlin`. None = UTC. */
            zone?: string;
            /** @description Days or hours that a contact takes over. Where they overlap, the last one counts. */
            swaps?: components["schemas"]["OnCallDays"][];
            /** @description Days or hours in which a contact cannot be on call: the next one takes them. */
            away?: components["schemas"]["OnCallDays"][];
        };
        /** @description How long a turn lasts. */
        TurnLength: "day" | "week";
        /**
         * @description A day of the week.
         * @enum {string}
         */
        Weekday: "monday" | "tuesday" | "wednesday" | "thursday" | "friday" | "saturday" | "sunday";
        /** @description Days of somebody in a rotation. A day goes from its handover to the next. */
        OnCallDays: {
            /** @description Name of a contact. */
            contact: string;
            /** @description The first day: `2026-01-15`. */
            from: string;
            /** @description The last day, if it is another one. */
            to?: string | null;
            /** @description When it starts on the first day: `18:00`. None = at the handover. */
            from_time?: string | null;
            /**
             * @description When it ends on the last day; without `to`, a time that is not after the start is on the next day. None = at
             *     the handover after the last day.
             */
            to_time?: string | null;
        };
        /** @description Spec of a `receiver`. */
        Receiver: {
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes and
             *     policies use it. None = shared.
             */
            project?: string | null;
            /**
             * @description Names of channels; each gets every notification. At least one, unless there is a `rotation`.
             * @default []
             */
            channels: string[];
            /**
             * @description Names of channels that take over, one after the other, where one of `channels` refuses a notification or
             *     has not taken it after five minutes.
             */
            fallback?: string[];
            /** @description Name of a rotation: whoever is on call is notified, too, over their own channels. */
            rotation?: string | null;
            /**
             * @description What messages say of an alert below its name, in place of summary, description and labels: a
             *     template with `status`, `since`, `labels.NAME` and `annotations.NAME`.
             */
            template?: string | null;
        };
        /** @description Spec of a `route`: one branch below the root of Alertmanager's tree. */
        Route: {
            /** @description For people. */
            title?: string;
            /** @description Shorthand for the matcher `project="…"`. */
            project?: string | null;
            /** @description Alertmanager matchers, all of which must hold: `severity="critical"`. */
            matchers?: string[];
            /** @description Name of a receiver. */
            receiver: string;
            /**
             * Format: int32
             * @description Lower goes first; equal ones by name. Default 100.
             * @default 100
             */
            order: number;
            /** @description Goes on to the next route after a match. */
            continue?: boolean;
            /** @description Labels that make a group. */
            group_by?: string[] | null;
            /** @description Alertmanager duration. */
            group_wait?: string | null;
            /** @description Alertmanager duration, at least 7 s (three times the peer timeout). */
            group_interval?: string | null;
            /** @description Alertmanager duration. */
            repeat_interval?: string | null;
            /** @description Names of time intervals: it tells only within them. */
            active_time_intervals?: string[];
            /** @description Names of time intervals: it does not tell within them. */
            mute_time_intervals?: string[];
        };
        /** @description Spec of a `time-interval`: Alertmanager's without `name` (it is the object's name). */
        TimeInterval: {
            /** @description For people. */
            title?: string;
            /**
             * @description Name of the project it belongs to: its own people change it, and only its own routes and
             *     policies use it. None = shared.
             */
            project?: string | null;
            /**
             * @description Alertmanager's own (`times`, `weekdays`, `days_of_month`, `months`, `years`, `location`);
             *     one of them must hold.
             */
            time_intervals: {
                [key: string]: unknown;
            }[];
        };
        /**
         * @description Spec of a `policy`: who is told of a part of the organisation. One branch below the root of
         *     Alertmanager's tree; its lines are the branches below it.
         */
        Policy: {
            /** @description For people. */
            title?: string;
            /**
             * Format: int32
             * @description Lower goes first, routes and policies together; equal ones by name. Default 100.
             * @default 100
             */
            order: number;
            /** @description Names of projects it is for; none, and no departments either = all. */
            projects?: string[];
            /** @description Names of departments it is for. */
            departments?: string[];
            /** @description Alertmanager matchers, all of which must hold: `severity="critical"`. */
            matchers?: string[];
            /** @description Name of the receiver of what no line takes. */
            receiver: string;
            /** @description Tried in this order. */
            lines?: components["schemas"]["PolicyLine"][];
            /** @description Names of time intervals: it tells only within them. */
            active_time_intervals?: string[];
            /** @description Names of time intervals: it does not tell within them. */
            mute_time_intervals?: string[];
            /** @description Goes on to the next route or policy after a match. */
            continue?: boolean;
            /** @description Labels that make a group. */
            group_by?: string[] | null;
            /** @description Alertmanager duration. */
            group_wait?: string | null;
            /** @description Alertmanager duration, at least 7 s (three times the peer timeout). */
            group_interval?: string | null;
            /** @description Alertmanager duration. */
            repeat_interval?: string | null;
        };
        /** @description One line of a policy: these alerts, at these times, to this receiver. */
        PolicyLine: {
            /** @description For people. */
            title?: string;
            /** @description Values of the label `severity`; none = all. */
            severities?: string[];
            /** @description Alertmanager matchers, all of which must hold: `severity="critical"`. */
            matchers?: string[];
            /** @description Name of a receiver. */
            receiver: string;
            /** @description Who is told next, one after the other, while nobody has taken the alert. */
            steps?: components["schemas"]["PolicyStep"][];
            /** @description Names of time intervals: it tells only within them. */
            active_time_intervals?: string[];
            /** @description Names of time intervals: it does not tell within them. */
            mute_time_intervals?: string[];
            /** @description Goes on to the next line after a match. */
            continue?: boolean;
            /** @description Labels that make a group. */
            group_by?: string[] | null;
            /** @description Alertmanager duration. */
            group_wait?: string | null;
            /** @description Alertmanager duration, at least 7 s (three times the peer timeout). */
            group_interval?: string | null;
            /** @description Alertmanager duration. */
            repeat_interval?: string | null;
        };
        /** @description Who else is told of an alert that nobody takes. */
        PolicyStep: {
            /** @description So long after whoever was told before; at least `1m`. */
            after: string;
            /** @description Name of a receiver, unless there is a `rotation`. */
            receiver?: string;
            /** @description Name of a rotation: whoever is on call by then is told, over their own channels. */
            rotation?: string | null;
        };
        /** @description Spec of an `inhibition`: Alertmanager's inhibition rule. */
        Inhibition: {
            /** @description For people. */
            title?: string;
            /** @description Alertmanager matchers of the alert that holds others back. */
            source_matchers: string[];
            /** @description Alertmanager matchers of those held back. */
            target_matchers: string[];
            /**
             * @description Labels that must be equal in both. `project` is one of them in any case, unless
             *     `source_matchers` name projects: no project's alerts hold back those of another.
             */
            equal?: string[];
        };
        /** @description Spec of a `silence`, in Alertmanager's words. */
        Silence: {
            /** @description All must hold. */
            matchers: components["schemas"]["SilenceMatcher"][];
            /** @description RFC 3339. */
            startsAt: string;
            /** @description RFC 3339. */
            endsAt: string;
            comment: string;
        };
        /** @description One matcher of a silence. */
        SilenceMatcher: {
            /** @description Label name. */
            name: string;
            /** @description Value or anchored RE2 pattern. */
            value: string;
            /**
             * @description `value` is a pattern.
             * @default false
             */
            isRegex: boolean;
            /**
             * @description `=`/`=~` rather than `!=`/`!~`.
             * @default true
             */
            isEqual: boolean;
        };
        /** @description Spec of a `maintenance`: times in which monitors notify nobody, and do not count towards availability. */
        Maintenance: {
            /** @description For people. */
            title?: string;
            /** @description Name of the project whose monitors it applies to. None = all projects. */
            project?: string | null;
            /** @description Names or ids of monitors, at least one. A machine includes its exporters and the probes of its address. */
            monitors: string[];
            /**
             * @description Start of the window in `zone`: `2026-01-13T22:00`. With `repeat`: the first possible day, and the time of all
             *     windows.
             */
            starts: string;
            /** @description Length of a window: `2h`. */
            duration: string;
            /** @description Time zone, such as `Europe/Berlin`. None = UTC. */
            zone?: string;
            /** @description None = once. */
            repeat?: components["schemas"]["Recurrence"] | null;
            /** @description Instants at which a window was ended before its time, RFC 3339. */
            ended_early?: string[];
        };
        /** @description The days on which a window starts: `weekdays` alone is weekly, with `week` monthly; `day` is monthly, too. */
        Recurrence: {
            /** @description Days of the week. */
            weekdays?: components["schemas"]["Weekday"][];
            /**
             * Format: int8
             * @description Which of these weekdays in a month: 1 to 4, or -1 for the last. `2` with `tuesday` is the second Tuesday.
             */
            week?: number | null;
            /**
             * Format: int8
             * @description Day of the month: 1 to 31, or -1 for the last. In a shorter month it is the last day.
             */
            day?: number | null;
            /** @description The last day on which a window may start: `2026-12-31`. */
            until?: string | null;
        };
        /** @description Spec of a `dependency`: monitors that cannot be reached while another one is down. */
        Dependency: {
            /** @description For people. */
            title?: string;
            /** @description Name of the project of the parent and the monitors. None = they may be of any project. */
            project?: string | null;
            /** @description Name or id of the monitor that they depend on: a switch, a router, a hypervisor. */
            parent: string;
            /**
             * @description Names or ids of the monitors behind it, at least one. A machine includes its exporters and the probes of its
             *     address.
             */
            monitors: string[];
        };
        /** @description Spec of the one `settings` object, `default`. */
        Settings: {
            /** @description Name of the site, shown in the portal. */
            site?: string;
            /**
             * @description Address of the portal as people reach it: `https://monitoring.example`. Links in messages
             *     begin with it; none = with the address of the node that sends.
             */
            public_url?: string | null;
            /**
             * @description The language of people who have chosen none: `en` or `zh`; none = what their
             *     browser asks for.
             */
            language?: components["schemas"]["Language"] | null;
            /**
             * @description The site's time zone, as `Asia/Shanghai`: of times in messages, and of summaries and reports
             *     that name none. Empty = UTC.
             */
            time_zone?: string;
            /**
             * @description One more address for people and agents, which the leader has; none = there is none. Only an
             *     admin can change it.
             */
            virtual_ip?: components["schemas"]["VirtualIp"] | null;
            /**
             * @description Prometheus.
             * @default {
             *       "scrape_interval": "15s",
             *       "scrape_timeout": "10s",
             *       "evaluation_interval": "15s",
             *       "retention_time": "15d"
             *     }
             */
            prometheus: components["schemas"]["PrometheusSettings"];
            /**
             * @description Where series are kept for longer than Prometheus keeps them; none = nowhere. Only an admin can
             *     change it.
             */
            storage?: components["schemas"]["StorageSettings"] | null;
            /**
             * @description Alertmanager.
             * @default {
             *       "group_by": [
             *         "alertname",
             *         "project"
             *       ],
             *       "group_wait": "10s",
             *       "group_interval": "1m",
             *       "repeat_interval": "4h"
             *     }
             */
            alertmanager: components["schemas"]["AlertmanagerSettings"];
            /** @description An address outside that is called every minute while alerts reach people; none = nobody is. */
            heartbeat?: components["schemas"]["HeartbeatSettings"] | null;
            /** @description The daily summary; none = it is not sent. */
            daily_summary?: components["schemas"]["DailySummary"] | null;
            /** @description Reports that are sent every week or month. */
            reports?: components["schemas"]["ScheduledReport"][];
            /**
             * @description Packs that monitor by themselves what hosts say runs there: `redis`, `nginx`. One that needs a password
             *     cannot.
             */
            monitor?: string[];
            /**
             * @description Where the notifier may go besides the open network.
             * @default {
             *       "allow": []
             *     }
             */
            outgoing: components["schemas"]["OutgoingSettings"];
            /**
             * @description Which bundles of components are taken.
             * @default {
             *       "trusted_keys": []
             *     }
             */
            bundles: components["schemas"]["BundleSettings"];
            /** @description Backups on a schedule; none = only by hand. */
            backups?: components["schemas"]["BackupSettings"] | null;
            /**
             * @description When a change undoes itself.
             * @default {
             *       "undo": true,
             *       "drop_percent": 20,
             *       "drop_targets": 3,
             *       "watch_seconds": 60
             *     }
             */
            safety: components["schemas"]["SafetySettings"];
            /**
             * @description How long the audit is kept.
             * @default {
             *       "days": 400,
             *       "records": 200000
             *     }
             */
            audit: components["schemas"]["AuditSettings"];
            /**
             * @description Who may sign in besides the accounts of this site. Only an admin can change it.
             * @default {
             *       "session_hours": 12
             *     }
             */
            sign_in: components["schemas"]["SignInSettings"];
        };
        /** @description Part of [`Settings`]: an address that goes from node to node. */
        VirtualIp: {
            /** @description With the length of its network: `10.0.0.10/24`. Nothing else may have it. */
            address: string;
            /** @description Network interface that gets it; none = the one in the same network. */
            interface?: string | null;
        };
        /** @description Part of [`Settings`]. */
        PrometheusSettings: {
            /**
             * @description Prometheus duration.
             * @default 15s
             */
            scrape_interval: string;
            /**
             * @description Prometheus duration, at most `scrape_interval`.
             * @default 10s
             */
            scrape_timeout: string;
            /**
             * @description Prometheus duration.
             * @default 15s
             */
            evaluation_interval: string;
            /**
             * @description Prometheus duration.
             * @default 15d
             */
            retention_time: string;
            /**
             * Format: uint16
             * @description Over how many shards the targets are spread, each scraped by two Prometheus of its own: 1 to 8.
             */
            shards?: number;
            /**
             * @description For how long targets that go to another shard are scraped by both, as a Prometheus duration;
             *     none = five minutes and the longest `for` of an alerting rule.
             */
            shard_overlap?: string | null;
        };
        /** @description Part of [`super::Settings`]: where blocks of series are kept for years. Needs Thanos. */
        StorageSettings: {
            /** @description Where they are. */
            place: components["schemas"]["StoragePlace"];
            /**
             * @description How long they are kept there.
             * @default {}
             */
            retention: components["schemas"]["StorageRetention"];
            /**
             * @description How long Prometheus keeps what is there, too: a Prometheus duration of at least 12 hours. It
             *     counts for a Prometheus once all that it has is there; none = `prometheus.retention_time`.
             */
            local_retention?: string | null;
        };
        /** @description Where blocks are kept. */
        StoragePlace: {
            /** @constant */
            type: "s3";
            /** @description `HOST` or `HOST:PORT` of the service. */
            endpoint: string;
            bucket: string;
            /** @description Folder in the bucket, for one that is used for other things, too. */
            prefix?: string;
            /**
             * @description Region of the bucket; services of one's own mostly take any.
             * @default us-east-1
             */
            region: string;
            /** @description Id of the access key. */
            access_key: string;
            /** @description Name of the `secret` with the secret access key. */
            secret_key: string;
            /** @description PEM of the authorities that the service's certificate may come from; none = the system's. */
            ca?: string | null;
            /** @description How the service encrypts what it keeps; none = as the bucket says. */
            encryption?: components["schemas"]["S3Encryption"] | null;
            /** @description Id of the key of `sse-kms`. */
            kms_key?: string | null;
            /**
             * @description Plain HTTP: everybody on the way can read all series.
             * @default false
             */
            insecure: boolean;
        } | {
            /** @constant */
            type: "directory";
            /** @description Its absolute path, the same on every node; made where it is missing. */
            directory: string;
        } | {
            /** @constant */
            type: "site";
            /**
             * Format: uint32
             * @description How much of its disk each node gives, in GiB.
             */
            size_gib: number;
            /**
             * Format: uint8
             * @description On how many nodes everything is: 3, which needs as many, or 1 on a single node.
             * @default 3
             */
            copies: number;
        };
        /** @description How a service encrypts what it keeps. */
        S3Encryption: "sse-s3" | "sse-kms";
        /** @description How long samples are kept, by how far they are apart: Prometheus durations; none = for ever. */
        StorageRetention: {
            /** @description As they were scraped; at least 40 hours. */
            raw?: string | null;
            /** @description One for each five minutes; at least 10 days. */
            five_minutes?: string | null;
            /** @description One for each hour. */
            one_hour?: string | null;
        };
        /** @description Part of [`Settings`]: timings of the root route. */
        AlertmanagerSettings: {
            /** @description Receiver of alerts that no route takes; none = they are shown, and nobody is notified. */
            default_receiver?: string | null;
            /**
             * @description Labels that make a group.
             * @default [
             *       "alertname",
             *       "project"
             *     ]
             */
            group_by: string[];
            /**
             * @description Alertmanager duration.
             * @default 10s
             */
            group_wait: string;
            /**
             * @description Alertmanager duration, at least 7 s.
             * @default 1m
             */
            group_interval: string;
            /**
             * @description Alertmanager duration.
             * @default 4h
             */
            repeat_interval: string;
        };
        /** @description Part of [`Settings`]: a service elsewhere that notices when the whole site is silent. */
        HeartbeatSettings: {
            /** @description Name of the secret that holds the address, which is called as it is. */
            address_secret: string;
            /**
             * @description How it is called.
             * @default get
             */
            method: components["schemas"]["HeartbeatMethod"];
        };
        /** @description Part of [`HeartbeatSettings`]. */
        HeartbeatMethod: "get" | "post";
        /**
         * @description Part of [`super::Settings`]: once a day a receiver is told what was critical since the day before,
         *     for how long, and who took it.
         */
        DailySummary: {
            /** @description Name of a receiver. */
            receiver: string;
            /**
             * @description When: `08:00`.
             * @default 08:00
             */
            time: string;
            /** @description Time zone of `time`: `Asia/Shanghai`. None = UTC. */
            location?: string;
            /** @description Also on days on which nothing was critical. */
            always?: boolean;
            /** @description What it is written in. */
            language?: components["schemas"]["Language"];
        };
        /** @description Part of [`super::Settings`]: availability, outages and the use of machines, sent to a receiver. */
        ScheduledReport: {
            /** @description Name of a receiver. */
            receiver: string;
            /** @description How often it is sent. */
            schedule: components["schemas"]["ReportSchedule"];
            /**
             * @description When it is sent: `08:00`.
             * @default 08:00
             */
            time: string;
            /** @description Time zone of `time` and of the period: `Asia/Shanghai`. None = the site's. */
            location?: string;
            /** @description Names of the projects that it covers; none = all. */
            projects?: string[];
            /**
             * @description How projects are grouped.
             * @default department
             */
            group_by: components["schemas"]["ReportGrouping"];
            /** @description What it is written in. */
            language?: components["schemas"]["Language"];
        };
        /** @description Part of [`ScheduledReport`]. */
        ReportSchedule: "weekly" | "monthly";
        /** @description Part of [`ScheduledReport`]. */
        ReportGrouping: "department" | "owner";
        /** @description Part of [`Settings`]. */
        OutgoingSettings: {
            /**
             * @description `address:port` of loopback, link-local or cluster addresses that channels may reach all
             *     the same. Only an admin can change it.
             * @default []
             */
            allow: string[];
            /**
             * @description Proxy through which channels reach services over HTTP: `http://proxy.example:3128`. It must refuse
             *     what nobody may be led to.
             */
            proxy?: string | null;
            /** @description Names, with all below them, and addresses that are reached without the proxy. */
            direct?: string[];
            /** @description PEM of certificate authorities that vouch for such services, in addition to the usual ones. */
            ca?: string | null;
        };
        /** @description Part of [`Settings`]. */
        BundleSettings: {
            /**
             * @description Public keys (`wkpub1.…`) whose bundles every node takes, besides the release keys and those
             *     of the node's own `--trust`.
             * @default []
             */
            trusted_keys: string[];
            /** @description Nodes download the programs that the cluster needs from their projects, as with `--online`. */
            online?: boolean;
            /** @description Programs that are downloaded although nothing declared needs them: `grafana`, `thanos`. */
            download?: string[] | null;
        };
        /** @description Part of [`super::Settings`]: backups on a schedule. Every node keeps a copy, unless they go to `s3`. */
        BackupSettings: {
            /** @description Name of the `secret` with the passphrase, of at least 12 characters. Keep a copy outside the cluster. */
            passphrase_secret: string;
            /**
             * @description Time between two backups, as a Prometheus duration of at least a minute.
             * @default 1d
             */
            every: string;
            /**
             * Format: uint16
             * @description How many are kept: 1 to 365.
             * @default 7
             */
            keep: number;
            /** @description Absolute path of a folder, the same on every node; none = `backups` in the data directory. */
            directory?: string | null;
            /** @description A bucket instead of the nodes. */
            s3?: components["schemas"]["S3Place"] | null;
        };
        /** @description A bucket. */
        S3Place: {
            /** @description `HOST` or `HOST:PORT` of the service. */
            endpoint: string;
            bucket: string;
            /** @description Folder in the bucket, for one that is used for other things, too. */
            prefix?: string;
            /**
             * @description Region of the bucket; services of one's own mostly take any.
             * @default us-east-1
             */
            region: string;
            /** @description Id of the access key. */
            access_key: string;
            /** @description Name of the `secret` with the secret access key. */
            secret_key: string;
            /** @description PEM of the authorities that the service's certificate may come from; none = the system's. */
            ca?: string | null;
            /** @description How the service encrypts what it keeps; none = as the bucket says. */
            encryption?: components["schemas"]["S3Encryption"] | null;
            /** @description Id of the key of `sse-kms`. */
            kms_key?: string | null;
            /**
             * @description Plain HTTP: everybody on the way can read all series.
             * @default false
             */
            insecure: boolean;
        };
        /** @description Part of [`Settings`]: a change that a program refuses, or after which targets fall, is undone. */
        SafetySettings: {
            /**
             * @description Whether changes undo themselves.
             * @default true
             */
            undo: boolean;
            /**
             * Format: uint32
             * @description Share of a change's own targets that must have fallen, in percent: 1 to 100.
             * @default 20
             */
            drop_percent: number;
            /**
             * Format: uint32
             * @description How many of them must have fallen, at least 1.
             * @default 3
             */
            drop_targets: number;
            /**
             * Format: uint32
             * @description How long after a change its targets are watched, in seconds: 10 to 600.
             * @default 60
             */
            watch_seconds: number;
        };
        /** @description Part of [`Settings`]. Whichever is reached first. */
        AuditSettings: {
            /**
             * Format: uint32
             * @description Days: 1 to 3650.
             * @default 400
             */
            days: number;
            /**
             * Format: uint32
             * @description Records: 1000 to 2000000, some 400 bytes each.
             * @default 200000
             */
            records: number;
        };
        /** @description Part of [`super::Settings`]: who may sign in besides the accounts of this site. */
        SignInSettings: {
            /** @description Whom to ask for a role, shown to people who have none: a name, an address. */
            contact?: string;
            /**
             * Format: uint32
             * @description Hours after which people whom a provider or directory vouched for sign in again, 1 to 168:
             *     for so long at most somebody who was removed there still has access.
             * @default 12
             */
            session_hours: number;
            /** @description An OpenID Connect provider; none = not offered. */
            oidc?: components["schemas"]["OidcSettings"] | null;
            /** @description An LDAP directory, asked for names that are no accounts here; none = not asked. */
            ldap?: components["schemas"]["LdapSettings"] | null;
        };
        /**
         * @description An OpenID Connect provider. Redirect addresses to register with it:
         *     `https://NODE:8420/api/v1/session/oidc/callback` of every node, or below `public_url`.
         */
        OidcSettings: {
            /** @description On the button of the sign-in page; none = "Single sign-on". */
            title?: string;
            /** @description As the provider writes it; `/.well-known/openid-configuration` is read below it. */
            issuer: string;
            /** @description What the provider calls us. */
            client_id: string;
            /** @description Name of the `secret` with the client secret; none = a public client. */
            client_secret?: string | null;
            /**
             * @description Asked of the provider; `openid` is always among them.
             * @default [
             *       "openid",
             *       "profile",
             *       "email"
             *     ]
             */
            scopes: string[];
            /**
             * @description Claim with the name that history shows; it must belong to one person only, for ever.
             * @default preferred_username
             */
            name_claim: string;
            /**
             * @description Claim with the groups, a list of texts.
             * @default groups
             */
            groups_claim: string;
            /** @description PEM of the authorities that the provider's certificate may come from; none = the system's. */
            ca?: string | null;
            /**
             * @description Address of this portal as browsers see it, where that is not the node's own (behind a
             *     proxy): `https://monitoring.example`.
             */
            public_url?: string | null;
            /**
             * @description What members of which group may do. Whoever is in none of them is refused.
             * @default []
             */
            grants: components["schemas"]["GroupGrant"][];
        };
        /** @description What members of a group may do. */
        GroupGrant: {
            /** @description As the provider writes it. */
            group: string;
            /** @description What they may do. */
            role: components["schemas"]["RoleRef"];
            /** @description Where: matchers over the dimensions of projects, all of which must hold. None = everywhere. */
            scope?: string[];
        };
        /** @description Name of a role: `viewer`, `developer`, `operator`, `admin`, or a declared `role`. */
        RoleRef: string;
        /** @description An LDAP directory. */
        LdapSettings: {
            /** @description `ldaps://HOST[:PORT]`, or `ldap://HOST[:PORT]` with StartTLS. */
            url: string;
            /** @description PEM of the authorities that its certificate may come from; none = the system's. */
            ca?: string | null;
            /** @description Whom to search as; none = anonymously. */
            bind_dn?: string | null;
            /** @description Name of the `secret` with the password of `bind_dn`. */
            bind_password?: string | null;
            /** @description People are searched below it. */
            base: string;
            /**
             * @description Attribute that holds the name people sign in with.
             * @default uid
             */
            user_attribute: string;
            /** @description A further filter that people must match: `(objectClass=person)`. */
            filter?: string | null;
            /**
             * @description Attribute of a person with the DNs of their groups; not read where `group_base` is set.
             * @default memberOf
             */
            group_attribute: string;
            /**
             * @description Groups are searched below it, as entries whose `member`, `uniqueMember` or `memberUid`
             *     names the person.
             */
            group_base?: string | null;
            /**
             * @description What members of which group may do; a group is its DN or its `cn`. Whoever is in none of
             *     them is refused.
             * @default []
             */
            grants: components["schemas"]["GroupGrant"][];
        };
        /** @description Spec of a `role`: what a built-in role may do, and changing objects of some kinds more. */
        Role: {
            /** @description For people. */
            title?: string;
            /** @description What may be done at least: `viewer`, `developer` or `operator`. */
            base: components["schemas"]["RoleName"];
            /**
             * @description Kinds whose objects may be changed, too; never accounts, roles,
             *     settings, secrets, channels, exporters, packs, remote storages, sources or projects.
             */
            write?: string[];
        };
        /** @description A built-in role. */
        RoleName: "viewer" | "developer" | "operator" | "admin";
        /** @description Spec of a `user`. The password's hash is not part of it. */
        User: {
            /** @description For people. */
            title?: string;
            /** @description What it may do. */
            role: components["schemas"]["RoleRef"];
            /**
             * @description Where: matchers over the dimensions of projects, all of which must hold
             *     (`department="retail"`, `project=~"shop|till"`). None = everywhere.
             */
            scope?: string[];
            /** @description Further roles elsewhere. */
            also?: components["schemas"]["Grant"][];
            /**
             * @description Cannot sign in.
             * @default false
             */
            disabled: boolean;
        };
        /** @description A role in a part of the organisation. */
        Grant: {
            /** @description What may be done. */
            role: components["schemas"]["RoleRef"];
            /** @description Where: matchers over the dimensions of projects, at least one, all of which must hold. */
            scope: string[];
        };
        /** @description Spec of a `token`. The secret's hash is not part of it. */
        Token: {
            /** @description What it is for. */
            title?: string;
            /** @description What it may do. */
            role: components["schemas"]["RoleRef"];
            /** @description Where: matchers over the dimensions of projects, all of which must hold. None = everywhere. */
            scope?: string[];
            /** @description RFC 3339; none = never. */
            expires?: string | null;
            /** @description It is the link of a screen on a wall, and opens that page alone. */
            wall?: components["schemas"]["Wall"] | null;
        };
        /** @description What a screen on a wall shows. */
        Wall: {
            /** @description `overview`, `dashboard/NAME` or, of one that comes with the product, `built-in/NAME`. */
            page: string;
            /** @description Who made the link: the screen never shows more than they may show by now. */
            maker: string;
            /** @description When that account, or that token, was made; another one of the same name is somebody else. */
            since?: string | null;
        };
        /** @description How a host is, in the words of its agent. */
        ObservedHost: {
            /** @description When it said so; RFC 3339. A host on which nothing changes says so once an hour. */
            at: string;
            /** @description Version of the agent. */
            version: string;
            /** @description `Debian GNU/Linux 13 (trixie)` */
            os: string;
            /** @description `6.12.48+deb13-amd64` */
            kernel: string;
            /** @description `x86_64` */
            arch: string;
            /**
             * Format: uint32
             * @description How many.
             */
            processors: number;
            /**
             * Format: uint64
             * @description All of it.
             */
            memory_bytes: number;
            /** @description Local file systems. */
            disks: components["schemas"]["Disk"][];
            /** @description At which it can be reached, the likeliest first. */
            addresses: string[];
            /**
             * Format: int64
             * @description How far its clock is ahead of the cluster's; negative = behind.
             */
            clock_ahead_ms?: number | null;
            /** @description The exporters that were declared for it and that it knows of, by name. */
            exporters: {
                [key: string]: components["schemas"]["ObservedExporter"];
            };
            /** @description What runs there and could be monitored, but is not. */
            found: components["schemas"]["FoundService"][];
            /** @description What somebody should look at, the worst first. */
            wrong: components["schemas"]["Wrong"][];
        };
        /** @description One local file system. */
        Disk: {
            /**
             * @description Where it is mounted.
             * @default
             */
            mount: string;
            /**
             * Format: uint64
             * @default 0
             */
            size_bytes: number;
            /**
             * Format: uint64
             * @description What programs may still write.
             * @default 0
             */
            free_bytes: number;
            /**
             * @description The kernel writes to it no more, as after an error.
             * @default false
             */
            read_only: boolean;
        };
        /** @description How an exporter does on one host. */
        ObservedExporter: {
            /** @description How it does. */
            state: components["schemas"]["ExporterState"];
            /** @description Of its program; empty while there is none. */
            version: string;
            /** @description Since when it is in this state; RFC 3339. */
            since: string;
            /** @description When it was first scraped; RFC 3339. Nothing = not yet, as far as its agent says. */
            first_scrape?: string | null;
            /**
             * Format: uint16
             * @description Where it listens, on the host's loopback.
             */
            port?: number | null;
            /** @description What went wrong last, for operators: it may repeat the log. */
            error?: string | null;
            /** @description The end of its log, for operators, the oldest line first. Only in answers about hosts. */
            log: string[];
        };
        /** @description How an exporter does. */
        ExporterState: "running" | "starting" | "failing" | "waiting";
        /** @description A program that a host says runs there, and how it would be monitored. */
        FoundService: {
            /** @description By which pack. */
            pack: string;
            /** @description What it is, as `MariaDB`; only where the host's package manager has installed it. */
            product?: string | null;
            /** @description Which version of it runs. */
            version?: string | null;
            /**
             * Format: uint16
             * @description Where it listens.
             */
            port: number;
            /** @description Fields of the pack's form that are known by that. */
            values: {
                [key: string]: string;
            };
        };
        /** @description One thing that is wrong. */
        Wrong: {
            /** @description What kind of thing. */
            what: components["schemas"]["HostFault"];
            /** @description Which disk, exporter, other hosts, what words; may be empty. */
            about: string;
            /**
             * Format: int64
             * @description Milliseconds that a clock is ahead (negative: behind), or bytes that a disk has left.
             */
            value?: number | null;
            /** @description All of it in words, with what to do. */
            message: string;
        };
        /** @description Kinds of what can be wrong. */
        HostFault: "clock" | "disk-full" | "disk-read-only" | "same-machine" | "same-key" | "agent" | "exporter" | "service";
        /** @description An exporter, wherever it is to run. */
        OnHosts: {
            /** @description By the host's name; `null` = that host has not said anything of it yet. */
            hosts: {
                [key: string]: components["schemas"]["ObservedExporter"] | null;
            };
            /** @description How it does on nodes, by their names, if it is to run there. */
            nodes: {
                [key: string]: components["schemas"]["ObservedExporter"] | null;
            };
            /** @description Hosts that are named and have not enrolled. */
            missing: string[];
            /** @description How it comes to more hosts. */
            deployment?: components["schemas"]["ObservedDeployment"] | null;
            /** @description How a newer version of its program comes to hosts, or why the last one did not. */
            renewal?: components["schemas"]["ObservedRenewal"] | null;
        };
        /** @description How an exporter comes to more hosts. */
        ObservedDeployment: {
            /** @description How far it is. */
            phase: components["schemas"]["Phase"];
            /**
             * Format: uint
             * @description So many hosts have been told to run it.
             */
            reached: number;
            /**
             * Format: uint
             * @description All that are to run it.
             */
            total: number;
            /** @description When the last wave began, or it was stopped or resumed; RFC 3339. */
            since: string;
            /** @description Who wanted it. */
            by: string;
        };
        /** @description How far a deployment is. */
        Phase: "going" | "stopped" | "done";
        /** @description A newer version of an exporter's program, for all hosts that run the program. */
        ObservedRenewal: {
            /** @description The newer one. */
            version: string;
            /** @description What hosts run until it has reached them. */
            before: string;
            /** @description How far it is. */
            phase: components["schemas"]["RenewalPhase"];
            /** @description When the last wave began, or it was stopped, resumed or taken back; RFC 3339. */
            since: string;
            /** @description Where it is; none once it was taken back. */
            waves?: components["schemas"]["Waves"] | null;
            /** @description Hosts on which it does not work, with what they say: for operators. */
            failed: {
                [key: string]: string;
            };
        };
        /** @description How far a newer version is. */
        RenewalPhase: "going" | "stopped" | "taken-back";
        /** @description Where a newer version is on its way. */
        Waves: {
            /**
             * Format: uint
             * @description The one that it is in, from 1 on.
             */
            wave: number;
            /**
             * Format: uint
             * @description How many there are.
             */
            waves: number;
            /**
             * Format: uint
             * @description So many hosts run it.
             */
            running: number;
            /**
             * Format: uint
             * @description So many have been told to.
             */
            reached: number;
            /**
             * Format: uint
             * @description All that are to run it.
             */
            total: number;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    healthy: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Alive */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ready: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ready */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description Not yet; the text says what is waited for */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ack_page: {
        parameters: {
            query?: {
                /** @description What the message holds. */
                t?: string;
                /** @description Also from whoever has it. */
                over?: string;
                /** @description Silence it in place of taking it: for `1h`, `4h`, or until `tomorrow`. */
                silence?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The question */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description The link leads nowhere, or no more */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ack: {
        parameters: {
            query?: {
                /** @description What the message holds. */
                t?: string;
                /** @description Also from whoever has it. */
                over?: string;
                /** @description Silence it in place of taking it: for `1h`, `4h`, or until `tomorrow`. */
                silence?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Back to the page, which says who has it */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description The link leads nowhere, or no more */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    alertmanager_get_api_v2_alerts: {
        parameters: {
            query?: {
                active?: string;
                silenced?: string;
                inhibited?: string;
                unprocessed?: string;
                muted?: string;
                receiver?: string;
                filter?: string[];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_post_alerts: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As Alertmanager answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description Why it is refused, as a JSON string */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_get_silence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its id */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As Alertmanager answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description Why it is refused, as a JSON string */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_delete_silence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its id */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As Alertmanager answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description Why it is refused, as a JSON string */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_get_silences: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As Alertmanager answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description Why it is refused, as a JSON string */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_post_silence: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As Alertmanager answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description Why it is refused, as a JSON string */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_label_name_values: {
        parameters: {
            query?: {
                "match[]"?: string[];
                start?: string;
                end?: string;
                limit?: string;
            };
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alert_history: {
        parameters: {
            query?: {
                /** @description RFC 3339: no earlier. */
                from?: string;
                /** @description RFC 3339: earlier than this. */
                to?: string;
                /** @description Only rules of this group. */
                group?: string;
                /** @description Only rules of this name. */
                alert?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description Only this alert. */
                fingerprint?: string;
                /** @description Comma-separated: into `pending`, `firing`, `resolved`, `inactive`. */
                state?: string;
                /** @description Words that must all occur in group or labels. */
                q?: string;
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description `next` of the page before. */
                before?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AlertHistory"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    alerts: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000. */
                limit?: string;
                /** @description Items to skip. */
                offset?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur. */
                q?: string;
                /** @description `need` (the default), `severity`, `name`, `project` or `starts_at`; `-` turns it around. */
                sort?: string;
                /** @description Comma-separated: `firing,pending`. */
                state?: string;
                /** @description Comma-separated: `critical,warning`. */
                severity?: string;
                /** @description `true`: only acknowledged ones; `false`: only the others that are not pending. */
                acknowledged?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Merged over all reachable Alertmanagers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Alerts"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    alert_why: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WhyQuestion"];
            };
        };
        responses: {
            /** @description One explanation, in order */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WhyAnswer"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    alert: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Alertmanager's fingerprint */
                fingerprint: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The alert */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Alert"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    acknowledge_alert: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Alertmanager's fingerprint */
                fingerprint: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AcknowledgeAlert"];
            };
        };
        responses: {
            /** @description You are handling it */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AlertHolder"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    assign_alert: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Alertmanager's fingerprint */
                fingerprint: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AssignAlert"];
            };
        };
        responses: {
            /** @description Assigned */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AlertHolder"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    comment_alert: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Alertmanager's fingerprint */
                fingerprint: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CommentAlert"];
            };
        };
        responses: {
            /** @description Comment added */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AlertHolder"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    release_alert: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Alertmanager's fingerprint */
                fingerprint: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReleaseAlert"];
            };
        };
        responses: {
            /** @description Nobody is handling it */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AlertHolder"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    apply: {
        parameters: {
            query?: {
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description `true`: keeps the good objects and reports the rest. */
                partial?: string;
                /** @description Label selector: objects that fulfil it and are not in the batch are deleted. */
                prune?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": unknown;
                "application/yaml": string;
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Applied"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    audit: {
        parameters: {
            query?: {
                /** @description Text anywhere in a record. */
                q?: string;
                /** @description Only by this account, `token/NAME` or `local/UID`. */
                actor?: string;
                /** @description Only this verb: `change`, `sign-in`, `token-make`, … */
                verb?: string;
                /** @description Only what changed objects of this kind. */
                kind?: string;
                /** @description Only what changed objects of this name. */
                name?: string;
                /** @description `done` or `refused`. */
                outcome?: string;
                /** @description Not before this time, RFC 3339. */
                since?: string;
                /** @description Before this time, RFC 3339. */
                until?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Items a page, 1 to 1000. */
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Newest first */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    export_audit: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description JSON lines */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/x-ndjson": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    verify_audit: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What was found */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Verified"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    availability: {
        parameters: {
            query?: {
                /** @description RFC 3339; default: seven days before `to`. At most 366 days before it. */
                from?: string;
                /** @description RFC 3339; default: now. */
                to?: string;
                /** @description Also the last day in half hours. */
                day?: boolean;
                /** @description Also the load of machines. */
                machines?: boolean;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One item per project */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Availability"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_backups: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As recorded */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Backups"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    back_up_now: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is the first of the items */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Backups"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ways_back: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Components with an older version */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WaysBack"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    back: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["GoBack"];
            };
        };
        responses: {
            /** @description It is wanted now; `GET /api/v1/status` shows what runs */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WentBack"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_channel: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_channel: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_channel: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ChannelInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_channel: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_channel: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the channel */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description How it answered */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelTest"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_codes: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them, by code */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CodeTitle"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_contact: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ContactPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_contact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ContactResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_contact: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ContactInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ContactResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ContactResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_contact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    dashboard_list: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur in name, title, description or tags. */
                q?: string;
                /** @description `en` or `zh`: of the built-in ones; else the account's, else the browser's. */
                language?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DashboardList"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_dashboard: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DashboardPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sync_dashboards: {
        parameters: {
            query: {
                /** @description Who says it: a name like `cmdb`. Each source has its own list. */
                source: string;
                /** @description `true`: what the source said before and does not say now goes. */
                prune?: string;
                /**
                 * @description Percent of its objects that may go at once, 20 unless said otherwise. More than that, and nothing at
                 *     all is written.
                 */
                max_removed?: number;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SaidList"];
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Synced"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    built_in_dashboard: {
        parameters: {
            query?: {
                /** @description `en` or `zh`; else the account's, else the browser's. */
                language?: string;
            };
            header?: never;
            path: {
                /** @description `machines`, … */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The dashboard */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BuiltInDashboard"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_dashboard: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DashboardResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_dashboard: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["DashboardInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DashboardResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DashboardResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_dashboard: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_department: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DepartmentPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_department: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DepartmentResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_department: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["DepartmentInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DepartmentResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DepartmentResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_department: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_dependency: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DependencyPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_dependency: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DependencyResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_dependency: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["DependencyInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DependencyResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DependencyResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_dependency: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    draft: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `rule-group`, … */
                kind: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What was typed */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Draft"];
                };
            };
            /** @description There is none */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_draft: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `rule-group`, … */
                kind: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["DraftContent"];
            };
        };
        responses: {
            /** @description Kept */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_draft: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `rule-group`, … */
                kind: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description There is none any more */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    events: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Server-sent events */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["LiveEvent"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    export: {
        parameters: {
            query?: {
                /** @description Comma-separated kinds; none = all. */
                kind?: string;
                /** @description Only objects with these labels. */
                label?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description YAML documents */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/yaml": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    exporter_programs: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExporterProgram"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_exporter: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExporterPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_exporter: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExporterResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_exporter: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ExporterInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExporterResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExporterResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_exporter: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    deploy: {
        parameters: {
            query?: {
                /** @description `true`: checks every host, changes nothing. */
                dry_run?: string;
            };
            header?: never;
            path: {
                /** @description Name of the exporter */
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["DeploymentWish"];
            };
        };
        responses: {
            /** @description What is done, host by host */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentPlan"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    steer: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the exporter */
                name: string;
                /** @description `stop`, `resume`, or `undo`: takes it from the hosts again */
                action: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Done */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    steer_renewal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of an exporter that is made of the program */
                name: string;
                /** @description `stop`, `resume`, or `undo`: all hosts run the version before again */
                action: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Done */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    dismiss_fault: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its code */
                code: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Dismissed"];
            };
        };
        responses: {
            /** @description Dismissed */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    first_steps: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What is done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FirstSteps"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    take_first_step: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["FirstStep"];
            };
        };
        responses: {
            /** @description What is done now */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FirstSteps"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    history: {
        parameters: {
            query?: {
                /** @description Text anywhere in object, author, reason or content. */
                q?: string;
                /** @description Only this kind. */
                kind?: string;
                /** @description Only objects of this name. */
                name?: string;
                /** @description Only changes by this account; `watchkeep` for what undid itself. */
                by?: string;
                /** @description Only revisions below this one: `next` of the page before. */
                before?: string;
                /** @description The same as `before`. */
                cursor?: string;
                /** @description Items a page, 1 to 1000; a page ends with a whole revision. */
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Newest first */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["History"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    one_revision: {
        parameters: {
            query?: {
                /** @description Another revision: what differs between the states after the two, older to newer, instead. */
                against?: string;
            };
            header?: never;
            path: {
                /** @description A revision */
                revision: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Its changes */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["History"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    revert: {
        parameters: {
            query?: {
                /** @description `true`: also where an object changed again since; those later changes are lost. */
                force?: string;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description Only what the revision changed in the object of this kind; needs `name`. */
                kind?: string;
                /** @description Name of that object. */
                name?: string;
            };
            header?: never;
            path: {
                /** @description A revision */
                revision: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Undone */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Reverted"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    host_installer: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The line and what it is made of */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HostInstaller"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_host: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HostPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sync_hosts: {
        parameters: {
            query: {
                /** @description Who says it: a name like `cmdb`. Each source has its own list. */
                source: string;
                /** @description `true`: what the source said before and does not say now goes. */
                prune?: string;
                /**
                 * @description Percent of its objects that may go at once, 20 unless said otherwise. More than that, and nothing at
                 *     all is written.
                 */
                max_removed?: number;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SaidList"];
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Synced"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_host: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HostResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_host: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["HostInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HostResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HostResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_host: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    import: {
        parameters: {
            query?: {
                /** @description Project of targets, rules and dashboards that name none. */
                project?: string;
                /** @description Scrape job of targets that name none; `node` without it. */
                job?: string;
                /** @description Port of addresses that have none, instead of the one that the job's others have. */
                port?: number;
                /** @description Encoding of the texts, instead of the recognised one: `gb18030`, `latin1`. */
                encoding?: string;
                /** @description `true`: scrapes names where a list has both names and addresses. */
                by_name?: string;
                /** @description Host name or IP address of the machine that `localhost` means in a `prometheus.yml`. */
                old_host?: string;
                /** @description Name of the file, where the body is one. */
                file?: string;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description `true`: says what the files are and hold, and checks nothing of it: for while somebody types. */
                only_read?: string;
                /** @description `true`: takes the good objects of files that have problems, too. */
                partial?: string;
                /** @description Id of the plan that was shown: needed where objects that exist are changed. */
                plan?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": unknown;
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Imported"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_inhibition: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InhibitionPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_inhibition: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InhibitionResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_inhibition: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["InhibitionInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InhibitionResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InhibitionResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_inhibition: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_job: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_job: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_job: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["JobInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_job: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    job_status: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the job */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Its state */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobStatus"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All join tokens */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JoinTokens"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    make: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewJoinToken"];
            };
        };
        responses: {
            /** @description Made */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeJoinToken"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    revoke: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the token */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Revoked */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    show_keys: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The state of the keys */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeysStatus"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    replace_keys: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It has begun */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeysStatus"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    show: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The feature level */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Level"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    pace: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LevelPace"];
            };
        };
        responses: {
            /** @description Set */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Level"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    confirm: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LevelConfirmed"];
            };
        };
        responses: {
            /** @description Taken, or taken before */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Level"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    log: {
        parameters: {
            query?: {
                /** @description Last lines to begin with, at most 10000; default 200. */
                tail?: string;
                /** @description `true`: go on with what is appended. */
                follow?: string;
            };
            header?: never;
            path: {
                /** @description Name or id of the node; `self` is the one that answers */
                node: string;
                /** @description `prometheus`, `alertmanager`, … or `watchkeep` */
                component: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Lines */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_maintenance: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenancePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    preview_maintenance: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MaintenanceDraft"];
            };
        };
        responses: {
            /** @description Nothing was saved */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenancePreview"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_maintenance: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenanceResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_maintenance: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MaintenanceInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenanceResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenanceResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_maintenance: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_maintenance: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the maintenance */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description No window is open any more */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    members: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All members */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Members"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    remove: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or name of the node */
                node: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Begun */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Removal"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    push_message: {
        parameters: {
            query?: never;
            header?: {
                /** @description The same for the same message */
                "Idempotency-Key"?: string | null;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewMessage"];
            };
        };
        responses: {
            /** @description It is on its way */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PushedMessage"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    preview_message: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TemplateDraft"];
            };
        };
        responses: {
            /** @description What it says, or why not */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TemplatePreview"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_monitors: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000. */
                limit?: string;
                /** @description Items to skip. */
                offset?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur in the name, the address or the labels. */
                q?: string;
                /** @description `state` (worst first, the default), `name`, `type` or `project`; `-` reverses it. */
                sort?: string;
                /** @description Comma-separated: `down,degraded`. */
                state?: string;
                /** @description Comma-separated: `machine,website`. */
                type?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One item per monitor */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Monitors"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    get_monitor: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its `id` in the list */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The monitor */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Monitor"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_monitor: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its `id` in the list */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MonitorCheckResult"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    monitor_checks: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the monitor */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By group, in the order of the rules */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MonitorCheck"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    accept: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the receiver */
                receiver: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": unknown;
            };
        };
        responses: {
            /** @description Kept durably */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_dependencies: {
        parameters: {
            query?: {
                /** @description Only those in which the monitor with this id is the parent, or directly behind it. */
                monitor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Declared dependencies */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DependencyStates"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_maintenances: {
        parameters: {
            query?: {
                /** @description Only the one with this name. */
                name?: string;
                /** @description Only those that cover the monitor with this id. */
                monitor?: string;
                /** @description `true`: also the 50 finished ones that were changed last. */
                finished?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Declared maintenances */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MaintenanceStates"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_regions: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ObservedRegion"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_region: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the region */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As this node sees it */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RegionDetail"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_remote_storages: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ObservedRemoteStorage"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_rules: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000. */
                limit?: string;
                /** @description Items to skip. */
                offset?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur. */
                q?: string;
                /**
                 * @description `state` (worst first, the default), `name`, `group`, `project`, `severity` (worst first),
                 *     `fired_7d`, `fired_30d`, `updated` or `last_evaluation`; `-` turns it around.
                 */
                sort?: string;
                /** @description Comma-separated: `pending,firing`. */
                state?: string;
                /** @description Comma-separated: `ok,err`. */
                health?: string;
                /** @description Comma-separated: `critical,warning`. */
                severity?: string;
                /** @description `alerting` or `recording`. */
                kind?: string;
                /** @description Only this rule-group. */
                group?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One item per rule */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ObservedRules"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_silences: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Declared silences */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Silences"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_sources: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ObservedSource"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    observed_targets: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000. */
                limit?: string;
                /** @description Items to skip. */
                offset?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur. */
                q?: string;
                /** @description `name`, `state`, `job`, `project`, `address` or `last_scrape`; `-` turns it around. */
                sort?: string;
                /** @description Comma-separated: `down,unknown`. */
                state?: string;
                /** @description Only this scrape job. */
                job?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One item per scraped address */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ObservedTargets"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    on_call_list: {
        parameters: {
            query?: {
                /** @description At this time, RFC 3339; none = now. */
                at?: string;
                /** @description The first day that is listed, such as `2026-01-05`; none = the one in which that time lies. */
                first?: string;
                /** @description So many days are listed, up to 92; default 7. */
                days?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Every rotation that may be seen */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OnCallList"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    openapi: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description OpenAPI 3.1 */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    overview: {
        parameters: {
            query?: {
                /** @description Projects a page, 1 to 1000. */
                limit?: string;
                /** @description Projects to skip. */
                offset?: string;
                /** @description `next` of the page before. */
                cursor?: string;
                /** @description Words that must all occur in names and titles. */
                q?: string;
                /**
                 * @description `state` (worst first, the default), `project`, `department`, `owner`, `targets` (most of
                 *     them down first), `alerts`, `rules` or `fired`; `-` turns it around.
                 */
                sort?: string;
                /** @description Comma-separated: `critical,warning`. */
                state?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One item per project */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Overview"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_pack_definition: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PackDefinitionPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_pack_definition: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PackDefinitionResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_pack_definition: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PackDefinitionInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PackDefinitionResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PackDefinitionResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_pack_definition: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_packs: {
        parameters: {
            query?: {
                /** @description `en` or `zh`; else the account's, else the browser's. */
                language?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description In the order in which they are shown */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PackLine"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    add_pack_alerts: {
        parameters: {
            query?: {
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description `en` or `zh`, for texts of alerts and graphs; else the account's, else the browser's. */
                language?: string;
            };
            header?: never;
            path: {
                /** @description Name of the pack */
                pack: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Applied"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    monitor: {
        parameters: {
            query?: {
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description `en` or `zh`, for texts of alerts and graphs; else the account's, else the browser's. */
                language?: string;
            };
            header?: never;
            path: {
                /** @description Name of the pack */
                pack: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Monitored"];
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MonitorOutcome"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stop_monitoring: {
        parameters: {
            query?: {
                /** @description `true`: says what would go, removes nothing. */
                dry_run?: string;
            };
            header?: never;
            path: {
                /** @description Name of the pack */
                pack: string;
                /** @description What it is called */
                service: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What would go */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Applied"];
                };
            };
            /** @description Nothing of it is left */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    update_pack: {
        parameters: {
            query?: {
                /** @description `true`: returns the plan, writes nothing. */
                dry_run?: string;
            };
            header?: never;
            path: {
                /** @description Name of the pack */
                pack: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Applied"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_policy: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PolicyPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_policy: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PolicyResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_policy: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PolicyInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PolicyResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PolicyResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_policy: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_project: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProjectPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_project: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProjectResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_project: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ProjectInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProjectResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProjectResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_project: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    receipts: {
        parameters: {
            query?: {
                /** @description Only of this alert. */
                fingerprint?: string;
                /** @description Only of this receiver. */
                receiver?: string;
                /** @description Only over this channel. */
                channel?: string;
                /** @description `pending`, `delivered`, `accepted`, `failed` or `merged`. */
                state?: string;
                /** @description Only of alerts of this department. */
                department?: string;
                /** @description Only of alerts of this project. */
                project?: string;
                /** @description Only of alerts of projects of this owner. */
                owner?: string;
                /** @description Only of alerts of this environment. */
                environment?: string;
                /** @description `next` of the page before: only older ones. */
                before?: string;
                /** @description The same as `before`. */
                cursor?: string;
                /** @description Items a page, 1 to 1000. */
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Receipts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Receipts"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_receiver: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReceiverPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_receiver: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReceiverResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_receiver: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReceiverInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReceiverResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReceiverResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_receiver: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_receiver: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the receiver */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description How each channel answered */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChannelTest"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_region: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RegionPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_region: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RegionResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_region: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RegionInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RegionResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RegionResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_region: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_remote_storage: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RemoteStoragePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_remote_storage: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RemoteStorageResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_remote_storage: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RemoteStorageInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RemoteStorageResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RemoteStorageResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_remote_storage: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_remote_storage: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name that the storage has, or is to have */
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RemoteStorageDraft"];
            };
        };
        responses: {
            /** @description What it answered */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RemoteStorageTest"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_report: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReportDraft"];
            };
        };
        responses: {
            /** @description It is queued */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PushedMessage"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_role: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RolePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_role: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoleResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_role: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RoleInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoleResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoleResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_role: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_rotation: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RotationPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_rotation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RotationResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_rotation: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RotationInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RotationResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RotationResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_rotation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_route: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoutePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    routes_explain: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Question"];
            };
        };
        responses: {
            /** @description All ways it takes */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Explained"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    routes_tree: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The root with all below it */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RouteNode"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_route: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RouteResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_route: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RouteInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RouteResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RouteResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_route: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_rule_group: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleGroupPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sync_rule_groups: {
        parameters: {
            query: {
                /** @description Who says it: a name like `cmdb`. Each source has its own list. */
                source: string;
                /** @description `true`: what the source said before and does not say now goes. */
                prune?: string;
                /**
                 * @description Percent of its objects that may go at once, 20 unless said otherwise. More than that, and nothing at
                 *     all is written.
                 */
                max_removed?: number;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SaidList"];
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Synced"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_rule_group: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleGroupResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_rule_group: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RuleGroupInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleGroupResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleGroupResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_rule_group: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_rule_test: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTestPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_rule_test: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTestResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_rule_test: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RuleTestInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTestResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTestResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_rule_test: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    rule_audiences: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AudienceRequest"];
            };
        };
        responses: {
            /** @description Receivers by project */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleAudiences"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_rule: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RuleDraft"];
            };
        };
        responses: {
            /** @description What is wrong, if anything */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleChecked"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    export_rules: {
        parameters: {
            query?: {
                /** @description Only groups of this project. */
                project?: string;
                /** @description Only this `rule-group`. */
                group?: string;
                /** @description This `rule-test` as promtool's test file instead. */
                test?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A rule file */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/yaml": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    import_rules: {
        parameters: {
            query?: {
                /** @description Name of the project that will own the groups; general ones of an admin belong to none. */
                project?: string;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
                /** @description `true`: keeps the good groups and reports the rest. */
                partial?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/yaml": string;
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Applied"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    rule_metrics: {
        parameters: {
            query?: {
                /** @description Words that must all occur in name or help. */
                q?: string;
                /** @description Items at most, 1 to 1000; default 50. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Those that match */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleMetrics"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    preview_rule: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PreviewRequest"];
            };
        };
        responses: {
            /** @description Series, firings and counts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RulePreview"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description The rule is not valid, or gives too many series */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    rule_templates: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTemplates"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_rules: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TestDraft"];
                "application/yaml": string;
            };
        };
        responses: {
            /** @description How it ended */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Tested"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    schema: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `rule-group`, … */
                kind: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description JSON Schema */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_scrape_job: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ScrapeJobPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_scrape_job: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ScrapeJobResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_scrape_job: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ScrapeJobInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ScrapeJobResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ScrapeJobResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_scrape_job: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    http_sd: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the scrape job */
                job: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TargetGroup"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_secret: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_secret: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_secret: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SecretInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_secret: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_secret: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the secret */
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SecretValue"];
            };
        };
        responses: {
            /** @description Set */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    who_am_i: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Who is signed in */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sign_in: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SignIn"];
            };
        };
        responses: {
            /** @description Signed in */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sign_out: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Signed out */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_home: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["HomeChoice"];
            };
        };
        responses: {
            /** @description Chosen */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_language: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LanguageChoice"];
            };
        };
        responses: {
            /** @description Chosen */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin_oidc: {
        parameters: {
            query?: {
                /** @description Path of the portal to go on with */
                next?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description To the provider, or to the sign-in page with `refused=WK-…` */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    finish_oidc: {
        parameters: {
            query?: {
                /** @description Of the provider */
                code?: string;
                /** @description Of the sign-in that was begun */
                state?: string;
                /** @description The provider */
                iss?: string;
                /** @description Why the provider refused */
                error?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description To the page that was asked for, with the session cookie, or to the sign-in page with `refused=WK-…` */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    show_second_factor: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Whether it has */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecondFactor"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    confirm_second_factor: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Code"];
            };
        };
        responses: {
            /** @description It counts */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin_second_factor: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Password"];
            };
        };
        responses: {
            /** @description The secret */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["NewFactor"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    turn_off_second_factor: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PasswordAndCode"];
            };
        };
        responses: {
            /** @description Off */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_sessions: {
        parameters: {
            query?: {
                /** @description Of this account instead of one's own, `*` for all: admins only. */
                user?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Newest use first */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Sessions"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_sessions: {
        parameters: {
            query?: {
                /** @description Of this account instead of one's own, `*` for all: admins only. */
                user?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ended */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Ended"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ended */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_settings: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SettingsPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_settings: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SettingsResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_settings: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SettingsInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SettingsResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SettingsResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_settings: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    shards: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As one Prometheus of each says */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Shards"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_sign_in: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description As `sign_in` of the settings */
        requestBody: {
            content: {
                "application/json": unknown;
            };
        };
        responses: {
            /** @description How it went */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInChecked"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_silence: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SilencePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    preview_silence: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Matchers"];
            };
        };
        responses: {
            /** @description It would hide */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Preview"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_silence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SilenceResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_silence: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SilenceInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SilenceResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SilenceResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_silence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    expire_silence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the silence */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ended */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    save: {
        parameters: {
            query?: never;
            header: {
                /** @description Passphrase, base64 */
                "x-wk-passphrase": string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The sealed backup */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_source: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourcePage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_source: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourceResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_source: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SourceInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourceResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourceResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_source: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    pull_source: {
        parameters: {
            query?: {
                /** @description `true`: take over its list, however many targets go. */
                let_pass?: string;
            };
            header?: never;
            path: {
                /** @description Name of the source */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is asked within seconds */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    status: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As this node sees it */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Status"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    storage: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As its programs say */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StorageState"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_storage_place: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description `place` as in `storage` of the settings; without it the declared one is tried */
        requestBody: {
            content: {
                "application/json": unknown;
            };
        };
        responses: {
            /** @description How it went */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StorageChecked"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    plan_block_import: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["BlockImportRequest"];
            };
        };
        responses: {
            /** @description What the cluster takes */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BlockImportPlan"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_block_file: {
        parameters: {
            query: {
                /** @description `index`, or `chunks/000001` and so on. */
                file: string;
            };
            header?: never;
            path: {
                /** @description The id of the block */
                block: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description It is stored */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    commit_block: {
        parameters: {
            query: {
                /** @description Names a set of blocks that do not overlap in time: at most 32 letters, digits and hyphens. */
                group: string;
            };
            header?: never;
            path: {
                /** @description The id of the block */
                block: string;
            };
            cookie?: never;
        };
        /** @description Its `meta.json`; `thanos.files` lists the files */
        requestBody: {
            content: {
                "application/json": unknown;
            };
        };
        responses: {
            /** @description The block is imported */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_target: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TargetPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sync_targets: {
        parameters: {
            query: {
                /** @description Who says it: a name like `cmdb`. Each source has its own list. */
                source: string;
                /** @description `true`: what the source said before and does not say now goes. */
                prune?: string;
                /**
                 * @description Percent of its objects that may go at once, 20 unless said otherwise. More than that, and nothing at
                 *     all is written.
                 */
                max_removed?: number;
                /** @description `true`: says what would happen, writes nothing. */
                dry_run?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SaidList"];
            };
        };
        responses: {
            /** @description Done, or what would be done */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Synced"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_target: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TargetResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_target: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TargetInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TargetResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TargetResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_target: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_team: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TeamPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_team: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TeamResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_team: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TeamInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TeamResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TeamResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_team: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_threshold: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ThresholdPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_threshold: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ThresholdResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_threshold: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ThresholdInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ThresholdResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ThresholdResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_threshold: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_time_interval: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TimeIntervalPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_time_interval: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TimeIntervalResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_time_interval: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TimeIntervalInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TimeIntervalResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TimeIntervalResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_time_interval: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    token_uses: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TokenUses"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_token: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TokenPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    make_token: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewToken"];
            };
        };
        responses: {
            /** @description Made */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeToken"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_token: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TokenResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_token: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    topology: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As it is now */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TopologyState"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    show_upgrade: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The newest upgrade */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Upgrade"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin_upgrade: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["UpgradeWish"];
            };
        };
        responses: {
            /** @description It has begun */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Upgrade"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stop_upgrade: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Stopped */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Upgrade"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    take_upgrade_file: {
        parameters: {
            query?: {
                /** @description `true`: programs of a bundle are only checked. */
                rehearsal?: string;
                /** @description `true`: also takes what is older than what runs. */
                allow_older?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description It is good */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UpgradeFile"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_user: {
        parameters: {
            query?: {
                /** @description Items a page, 1 to 1000; default 50. */
                limit?: number;
                /** @description Items to skip. */
                offset?: number;
                /** @description `next` of the page before; instead of `offset`. */
                cursor?: string;
                /** @description Words that must all occur, whatever their case. */
                q?: string;
                /** @description The object's own labels: `team=web,stage!=test`. */
                label?: string;
                /** @description `name`, `updated`, `created` or `spec.FIELD`; `-` before it turns the order around. */
                sort?: string;
                /** @description `strong`: as of no earlier than this request. */
                consistency?: string;
                /** @description Only this department. */
                department?: string;
                /** @description Only this project. */
                project?: string;
                /** @description Only projects of this owner. */
                owner?: string;
                /** @description Only this environment. */
                environment?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UserPage"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_user: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The object, with its ETag */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UserResource"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_user: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that the object must still have */
                "If-Match"?: string;
                /** @description `*`: create only */
                "If-None-Match"?: string;
                /** @description A repetition with the same key is done once */
                "Idempotency-Key"?: string;
                /** @description Reason for the history, percent-encoded */
                "X-WK-Why"?: string;
            };
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["UserInput"];
            };
        };
        responses: {
            /** @description Replaced, or as it was */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UserResource"];
                };
            };
            /** @description Created */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UserResource"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_user: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deleted */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_password: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The account */
                name: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SetPassword"];
            };
        };
        responses: {
            /** @description A random one was made */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadePassword"];
                };
            };
            /** @description Set */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    reset_second_factor: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The account */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Taken away, or there was none */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    wall_view: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What it shows */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WallView"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_wall_links: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WallLinks"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    make_wall_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewWallLink"];
            };
        };
        responses: {
            /** @description Made */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeWallLink"];
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_wall_link: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description As in the list */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ended */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    alertmanager_get_api_v2_status: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    logo: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description SVG or PNG */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The conf file names none */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    manifest: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Web application manifest */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/manifest+json": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_callback: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the channel */
                channel: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What the service wants to hear */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    call_back: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the channel */
                channel: string;
            };
            cookie?: never;
        };
        /** @description As the service sends it */
        requestBody: {
            content: {
                "application/json": string;
                "application/x-www-form-urlencoded": string;
            };
        };
        responses: {
            /** @description What the service wants to hear */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": string;
                    "text/plain": string;
                    "text/xml": string;
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    index: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The portal's page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    help: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `WK-1234`, or `codes` for the list of all */
                code: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The page */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    install_script: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description For `sh` */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/x-shellscript": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    install_program: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A Linux program */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    windows_script: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description For PowerShell */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    windows_installer: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description For x86-64 */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": unknown;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    metrics: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Exposition */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ping: {
        parameters: {
            query?: {
                /** @description Id of the run, such as a UUID: the same in its start and its end */
                rid?: string;
            };
            header?: never;
            path: {
                /** @description From the job's `address` */
                key: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description `OK`, once it is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    post_ping: {
        parameters: {
            query?: {
                /** @description Id of the run, such as a UUID: the same in its start and its end */
                rid?: string;
            };
            header?: never;
            path: {
                /** @description From the job's `address` */
                key: string;
            };
            cookie?: never;
        };
        /** @description The first 10,000 bytes are kept */
        requestBody: {
            content: {
                "text/plain": string;
            };
        };
        responses: {
            /** @description `OK`, once it is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ping_event: {
        parameters: {
            query?: {
                /** @description Id of the run, such as a UUID: the same in its start and its end */
                rid?: string;
            };
            header?: never;
            path: {
                /** @description From the job's `address` */
                key: string;
                /** @description `start`, `fail`, `log`, or an exit code from 0 to 255 */
                event: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description `OK`, once it is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    post_ping_event: {
        parameters: {
            query?: {
                /** @description Id of the run, such as a UUID: the same in its start and its end */
                rid?: string;
            };
            header?: never;
            path: {
                /** @description From the job's `address` */
                key: string;
                /** @description `start`, `fail`, `log`, or an exit code from 0 to 255 */
                event: string;
            };
            cookie?: never;
        };
        /** @description The first 10,000 bytes are kept */
        requestBody: {
            content: {
                "text/plain": string;
            };
        };
        responses: {
            /** @description `OK`, once it is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    prometheus_healthy: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It can run a query */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    prometheus_ready: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It can */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    graph_link: {
        parameters: {
            query?: {
                /** @description The expression; more parameters are those of Prometheus' own page */
                "g0.expr"?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description To the graph in the portal */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    status_leader: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Empty while there is no leader */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    asset: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its path below `assets` */
                file: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The file */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    remote_write: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description A `WriteRequest`, in snappy's block format */
        requestBody: {
            content: {
                "application/x-protobuf": string;
            };
        };
        responses: {
            /** @description A Prometheus has stored it */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    put_group: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `job/NAME`, and any pairs of `/LABEL/VALUE` */
                group: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    post_group: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `job/NAME`, and any pairs of `/LABEL/VALUE` */
                group: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is stored */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_group: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `job/NAME`, and any pairs of `/LABEL/VALUE` */
                group: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is stored */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    agent_check_fail: {
        parameters: {
            query?: {
                /** @description For people */
                note?: string;
            };
            header?: never;
            path: {
                /** @description Id of the check */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It counts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_check_pass: {
        parameters: {
            query?: {
                /** @description For people */
                note?: string;
            };
            header?: never;
            path: {
                /** @description Id of the check: `service:ID` where it was given none */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It counts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_check_update: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the check */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CheckUpdate"];
            };
        };
        responses: {
            /** @description It counts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_checks: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By id */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        [key: string]: components["schemas"]["HealthCheck"];
                    };
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_self: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Who it is */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AgentSelf"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_check_warn: {
        parameters: {
            query?: {
                /** @description For people */
                note?: string;
            };
            header?: never;
            path: {
                /** @description Id of the check */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It counts */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    register_service: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Registration"];
            };
        };
        responses: {
            /** @description It is one */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The body did not come in time (WK-2013) */
            408: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    deregister_service: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the service */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is gone */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_services: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By id */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        [key: string]: components["schemas"]["AgentService"];
                    };
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    catalog_datacenters: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Its name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": string[];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    catalog_nodes: {
        parameters: {
            query?: {
                /** @description `X-Consul-Index` of the last response */
                index?: string;
                /** @description How long to wait for a change: `5m` */
                wait?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HealthNode"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    agent_service: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the instance */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The instance */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AgentService"];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    catalog_services: {
        parameters: {
            query?: {
                /** @description `X-Consul-Index` of the last answer */
                index?: string;
                /** @description For how long a change is waited for: `5m` */
                wait?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description By name */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        [key: string]: string[];
                    };
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    catalog_service: {
        parameters: {
            query?: {
                /** @description Only instances with this tag */
                tag?: string;
                /** @description `X-Consul-Index` of the last answer */
                index?: string;
                /** @description For how long a change is waited for: `5m` */
                wait?: string;
            };
            header?: never;
            path: {
                /** @description Name of the service */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description None where there is no such service */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CatalogService"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    prometheus_get_api_v1_query: {
        parameters: {
            query: {
                query: string;
                time?: string;
                timeout?: string;
                limit?: string;
                lookback_delta?: string;
                stats?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_post_api_v1_query: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/x-www-form-urlencoded": {
                    query: string;
                    time?: string;
                    timeout?: string;
                    limit?: string;
                    lookback_delta?: string;
                    stats?: string;
                };
            };
        };
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_query_range: {
        parameters: {
            query: {
                query: string;
                start?: string;
                end?: string;
                step?: string;
                timeout?: string;
                limit?: string;
                lookback_delta?: string;
                stats?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_post_api_v1_query_range: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/x-www-form-urlencoded": {
                    query: string;
                    start?: string;
                    end?: string;
                    step?: string;
                    timeout?: string;
                    limit?: string;
                    lookback_delta?: string;
                    stats?: string;
                };
            };
        };
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_query_exemplars: {
        parameters: {
            query: {
                query: string;
                start?: string;
                end?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_post_api_v1_query_exemplars: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/x-www-form-urlencoded": {
                    query: string;
                    start?: string;
                    end?: string;
                };
            };
        };
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_series: {
        parameters: {
            query: {
                "match[]": string[];
                start?: string;
                end?: string;
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_post_api_v1_series: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/x-www-form-urlencoded": {
                    "match[]": string[];
                    start?: string;
                    end?: string;
                    limit?: string;
                };
            };
        };
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_labels: {
        parameters: {
            query?: {
                "match[]"?: string[];
                start?: string;
                end?: string;
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_post_api_v1_labels: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/x-www-form-urlencoded": {
                    "match[]"?: string[];
                    start?: string;
                    end?: string;
                    limit?: string;
                };
            };
        };
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_metadata: {
        parameters: {
            query?: {
                metric?: string;
                limit?: string;
                limit_per_metric?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_rules: {
        parameters: {
            query?: {
                type?: string;
                "rule_name[]"?: string[];
                "rule_group[]"?: string[];
                "file[]"?: string[];
                exclude_alerts?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_alerts: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_targets: {
        parameters: {
            query?: {
                state?: string;
                scrapePool?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_targets_metadata: {
        parameters: {
            query?: {
                match_target?: string[];
                metric?: string;
                limit?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_api_v1_status_buildinfo: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    prometheus_get_federate: {
        parameters: {
            query: {
                "match[]": string[];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                    "text/plain": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                    "text/plain": unknown;
                };
            };
        };
    };
    alertmanager_get_api_v2_alerts_groups: {
        parameters: {
            query?: {
                active?: string;
                silenced?: string;
                inhibited?: string;
                unprocessed?: string;
                muted?: string;
                receiver?: string;
                filter?: string[];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    alertmanager_get_api_v2_receivers: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As the program answers */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description A problem, or the program's own words */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
        };
    };
    health_service: {
        parameters: {
            query?: {
                /** @description Only instances of which no check fails */
                passing?: string;
                /** @description Only instances with this tag */
                tag?: string;
                /** @description `X-Consul-Index` of the last answer */
                index?: string;
                /** @description For how long a change is waited for: `5m` */
                wait?: string;
            };
            header?: never;
            path: {
                /** @description Name of the service */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description None where there is no such service */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HealthService"][];
                };
            };
            /** @description A problem: not now; repeat it after `Retry-After` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description A problem: the request cannot be done */
            "4XX": {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
}
