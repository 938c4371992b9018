using System.Net.Http.Json;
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
        var document = (await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json"))!;

        await Check("/stock", 200, http.PostAsJsonAsync("/stock", new AddStock("delivery-1", "tea", 5)));
        await Check("/reservations", 200, http.PostAsJsonAsync("/reservations", new Reserve("order-1", "tea", 5)));
        await Check("/reservations", 409, http.PostAsJsonAsync("/reservations", new Reserve("order-2", "tea", 1)));
        await Check("/shipments", 200, http.PostAsJsonAsync("/shipments", new Ship("order-1")));
        await Check("/stock/{sku}", 200, http.GetAsync("/stock/tea"));
        await Check("/stock", 200, http.GetAsync("/stock"));
        await Check("/stock", 400, http.GetAsync("/stock?next=wrong"));
        await Check("/sold-out", 200, http.GetAsync("/sold-out"));

        async Task Check(string route, int status, Task<HttpResponseMessage> request)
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
            var body = await response.Content.ReadFromJsonAsync<JsonNode>();
            Assert.True(schema.Evaluate(body).IsValid, $"{route} has returned {body}, which is no {described}");
            Assert.False(schema.Evaluate(JsonValue.Create("anything")).IsValid, $"{route} allows any body");
        }
    }
}
