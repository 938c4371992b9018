using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;

namespace Warehouse.Specs;

public sealed class OpenApiSpecs
{
    [Fact]
    public async Task The_responses_match_the_OpenAPI_document()
    {
        await using var service = new Service();
        using var http = service.CreateClient();
        var api = (await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json"))!;

        await Check(api, "/stock", 200, http.PostAsJsonAsync("/stock", new AddStock("delivery-1", "tea", 5)));
        await Check(api, "/reservations", 200, http.PostAsJsonAsync("/reservations", new Reserve("order-1", "tea", 5)));
        await Check(api, "/reservations", 409, http.PostAsJsonAsync("/reservations", new Reserve("order-2", "tea", 1)));
        await Check(api, "/shipments", 200, http.PostAsJsonAsync("/shipments", new Ship("order-1")));
        await Check(api, "/product", 200, http.GetAsync("/product?sku=tea"));
        await Check(api, "/stock", 200, http.GetAsync("/stock"));
        await Check(api, "/stock", 400, http.GetAsync("/stock?next=wrong"));
        await Check(api, "/sold-out", 200, http.GetAsync("/sold-out"));
    }

    [Fact]
    public async Task The_document_says_what_to_do_after_a_timeout()
    {
        await using var service = new Service();
        using var http = service.CreateClient();

        var api = (await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json"))!;

        Assert.Contains("same id", (string?)api["paths"]!["/stock"]!["post"]!["responses"]!["504"]!["description"]);
    }

    [Fact]
    public async Task Each_SKU_has_its_own_stock_whatever_its_characters()
    {
        await using var service = new Service();
        using var http = service.CreateClient();
        string[] skus = ["tea/green", "tea%2Fgreen", "..", "a+b c&d"];

        foreach (var (at, sku) in skus.Index())
            (await http.PostAsJsonAsync("/stock", new AddStock($"delivery-{at}", sku, at + 1))).Dispose();

        foreach (var (at, sku) in skus.Index())
        {
            var product = await http.GetFromJsonAsync<JsonNode>($"/product?sku={Uri.EscapeDataString(sku)}");
            Assert.Equal(at + 1, (int)product!["value"]!);
        }
    }

    /// <summary>Checks that the document describes a response's status and its body.</summary>
    internal static async Task Check(JsonNode document, string route, int status, Task<HttpResponseMessage> request)
    {
        using var response = await request;
        Assert.Equal(status, (int)response.StatusCode);
        var operation = document["paths"]![route]![response.RequestMessage!.Method.Method.ToLowerInvariant()]!;
        var type = response.Content.Headers.ContentType!.MediaType!;
        var described = operation["responses"]![$"{status}"]?["content"]?[type]?["schema"];
        Assert.True(described is not null, $"{route} does not describe the status {status} as {type}");

        // The schema's references lead into the document's components.
        var root = described.DeepClone();
        root["$defs"] = document["components"]!["schemas"]!.DeepClone();
        var schema = JsonSchema.FromText(root.ToJsonString().Replace("#/components/schemas/", "#/$defs/"));
        var body = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        Assert.True(schema.Evaluate(body).IsValid, $"{route} has returned {body}, which is no {described}");
        Assert.False(schema.Evaluate(JsonElement.Parse("[[]]")).IsValid, $"{route} allows any body");
    }
}
