using System.Numerics;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Raft.Actors.Machines;

namespace Warehouse;

/// <summary>
/// Corrects the OpenAPI document. ASP.NET Core gives no type to a value that has a converter, calls a number that can
/// be NaN an object, and leaves out the further properties of an error.
/// </summary>
public sealed class ValueSchemas : IOpenApiSchemaTransformer
{
    public Task TransformAsync(
        OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        var declared = context.JsonTypeInfo.Type;
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var text = type == declared ? JsonSchemaType.String : JsonSchemaType.String | JsonSchemaType.Null;
        if (type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(BigInteger)
            || type == typeof(RaftBytes))
            schema.Type = text;
        else if (type == typeof(double) || type == typeof(float))
            (schema.Type, schema.AnyOf) = (JsonSchemaType.Number | text, null);
        else if (type == typeof(ProblemDetails))
            DescribeError(schema);
        return Task.CompletedTask;
    }

    private static void DescribeError(OpenApiSchema schema)
    {
        schema.AdditionalPropertiesAllowed = true;
        foreach (var name in (string[])["code", "index", "errorId"])
            schema.Properties![name] = new OpenApiSchema { Type = JsonSchemaType.String };
    }
}
