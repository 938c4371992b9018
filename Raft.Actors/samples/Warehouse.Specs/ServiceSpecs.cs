using System.Net;

namespace Warehouse.Specs;

public sealed class ServiceSpecs
{
    [Fact]
    public Task Services_in_parallel_each_sell_their_own_stock() => Task.WhenAll(
        Enumerable.Range(1, 3).Select(amount => Task.Run(async () =>
        {
            await using var service = new Service();
            using var http = service.CreateClient();

            await http.PostAsJsonAsync("/stock", new AddStock("delivery-1", "tea", amount));
            var tooMany = await http.PostAsJsonAsync("/reservations", new Reserve("order-1", "tea", amount + 1));

            Assert.Equal(HttpStatusCode.Conflict, tooMany.StatusCode);
            Assert.Equal($$"""{"value":{{amount}},"reserved":0}""", await http.GetStringAsync("/product?sku=tea"));
        })));

    [Fact]
    public async Task The_products_are_listed_in_pages()
    {
        await using var service = new Service();
        using var http = service.CreateClient();
        var skus = Enumerable.Range(10, 51).Select(number => $"tea-{number}").ToList();
        await Task.WhenAll(skus.Select(sku => http.PostAsJsonAsync("/stock", new AddStock($"first-{sku}", sku, 1))));

        var first = await http.GetFromJsonAsync<Page>("/stock");
        var second = await http.GetFromJsonAsync<Page>($"/stock?next={first!.Next}");

        Assert.Equal(skus, first.Items.Concat(second!.Items).Select(item => item.Sku));
        Assert.Null(second.Next);
        Assert.Equal(HttpStatusCode.BadRequest, (await http.GetAsync("/stock?next=wrong")).StatusCode);
    }

    [Fact]
    public async Task Only_operators_get_the_admin_API()
    {
        await using var service = new Service();
        using var http = service.CreateClient();

        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/raft/v1/groups")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", "laptop");
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/raft/v1/groups")).StatusCode);
    }

    private sealed record Page(Listed[] Items, string? Next);

    private sealed record Listed(string Sku);
}
