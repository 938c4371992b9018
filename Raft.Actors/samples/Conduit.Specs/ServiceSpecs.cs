using System.Net;
using System.Text.Json.Nodes;

namespace Conduit.Specs;

public sealed class ServiceSpecs
{
    [Fact]
    public async Task A_user_signs_in_with_the_right_password_and_an_address_in_any_case()
    {
        await using var service = new Service();
        using var http = service.CreateClient();
        await Register(http, "ana", "ana@example.org");

        var wrong = await SignIn("ana@example.org", "not the password");
        var unknown = await SignIn("eve@example.org", "a long password");
        var second = await Register(http, "eve", "ANA@example.org");
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/api/user")).StatusCode);
        await UseToken(http, await SignIn("Ana@Example.org", "a long password"));

        Assert.All([wrong, unknown], response => Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode));
        Assert.Equal("email has already been taken", $"{(await JsonOf(second))["errors"]!["body"]![0]}");
        var account = (await JsonOf(await http.GetAsync("/api/user")))["user"]!.AsObject();
        Assert.Equal(["username", "email", "bio", "image", "token"], account.Select(property => property.Key));

        Task<HttpResponseMessage> SignIn(string email, string password) =>
            http.PostAsJsonAsync("/api/users/login", new { user = new { email, password } });
    }

    [Fact]
    public async Task Only_operators_rename_a_tag_or_delete_a_user_and_the_response_waits_for_the_job()
    {
        await using var service = new Service();
        using HttpClient ana = service.CreateClient(), admin = service.CreateClient();
        admin.DefaultRequestHeaders.Authorization = new("Bearer", "laptop");
        await UseToken(ana, await Register(ana, "ana", "ana@example.org"));
        var article = new { title = "Green", description = "About it", body = "All", tagList = (string[])["tea"] };
        await ana.PostAsJsonAsync("/api/articles", new { article });
        var rename = new RenameTag("tea", "chai");

        Assert.Equal(HttpStatusCode.Unauthorized, (await ana.PostAsJsonAsync("/admin/rename-tag", rename)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await ana.DeleteAsync("/admin/users/ana")).StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, (await admin.PostAsJsonAsync("/admin/rename-tag", rename)).StatusCode);
        Assert.Equal("""{"tags":["chai"]}""", await ana.GetStringAsync("/api/tags"));
        Assert.Equal(HttpStatusCode.NoContent, (await admin.DeleteAsync("/admin/users/ana")).StatusCode);
        Assert.Equal("""{"articles":[],"articlesCount":0}""", await ana.GetStringAsync("/api/articles"));
        Assert.Equal(HttpStatusCode.NotFound, (await ana.PostAsJsonAsync("/api/articles", new { article })).StatusCode);
    }

    private static Task<HttpResponseMessage> Register(HttpClient http, string username, string email) =>
        http.PostAsJsonAsync("/api/users", new { user = new { username, email, password = "a long password" } });

    private static async Task UseToken(HttpClient http, HttpResponseMessage account) =>
        http.DefaultRequestHeaders.Authorization = new("Token", $"{(await JsonOf(account))["user"]!["token"]}");

    private static async Task<JsonNode> JsonOf(HttpResponseMessage response) =>
        (await response.Content.ReadFromJsonAsync<JsonNode>())!;
}
