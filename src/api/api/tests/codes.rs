//! Problems and help pages come in the language of the client.

use super::*;
use crate::testing::site;

#[tokio::test]
async fn the_portal_gets_chinese_and_programs_get_english() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let read = async |path: &str, accept: Option<&str>| {
        let mut request = Request::get(path).header("host", "mon1:8420").header("cookie", &vera);
        if let Some(accept) = accept {
            request = request.header("accept-language", accept);
        }
        send(&site.router, request.body(Body::empty()).unwrap()).await
    };
    let missing = "/api/v1/targets/none";
    let list = "/api/v1/codes";
    let en = read(missing, None).await.json();
    let zh = read(missing, Some("zh")).await.json();
    assert_eq!((&en["title"], &zh["title"]), (&"No such object".into(), &"对象不存在".into()));
    assert_ne!(en["hint"], zh["hint"]);
    assert_eq!((&en["code"], &en["detail"]), (&zh["code"], &zh["detail"]));
    for (accept, title) in [(None, "Malformed document"), (Some("zh-CN,en;q=0.5"), "文档格式错误")]
    {
        let titles = read(list, accept).await.json();
        assert_eq!(titles[0], serde_json::json!({"code": "WK-1001", "title": title}));
    }
    let page = read("/help/WK-2030", Some("zh")).await;
    let page = String::from_utf8(page.body).unwrap();
    assert!(page.contains("<html lang=\"zh\">") && page.contains("没有法定多数"), "{page}");
}
