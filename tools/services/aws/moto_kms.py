"""Patches the multi-region keys of moto, the AWS mock, to behave as KMS documents them.

- A key's id is "mrk-" and 32 hexadecimal digits. moto's own ids are too long for its ciphertexts.
- Only a multi-region primary key can be replicated, and once for each region.
- A replica shares the primary's id, key material and rotation, but has its own policy, description, tags and state.
- A region does not know the ARNs of another region's keys, even of related ones."""
import copy
import json
import re
import uuid

from moto.core.exceptions import JsonRESTError
from moto.kms import models
from moto.kms.exceptions import NotFoundException
from moto.kms.responses import KmsResponse

original_generate_key_id = models.generate_key_id


def generate_key_id(multi_region=False):
    return f"mrk-{uuid.uuid4().hex}" if multi_region else original_generate_key_id()


original_validate_id = KmsResponse._validate_cmk_id


def validate_id(response, key_id):
    match = re.fullmatch(r"(?:arn:[^:]+:kms:([^:]+):\d+:key/)?(mrk-[0-9a-f]{32})", key_id)
    if match is None:
        original_validate_id(response, key_id)
    elif match[1] not in (None, response.region):
        raise NotFoundException(f"Invalid arn {match[1]}")
    elif match[2] not in response.kms_backend.keys:
        raise NotFoundException(f"Key '{response._display_arn(key_id)}' does not exist")


def replicate_key(response):
    key_id, region = response._get_param("KeyId"), response._get_param("ReplicaRegion")
    response._validate_key_id(key_id)
    primary = response.kms_backend.describe_key(key_id)
    if not primary.multi_region or primary.multi_region_configuration["MultiRegionKeyType"] != "PRIMARY":
        raise JsonRESTError("UnsupportedOperationException", f"{primary.arn} is not a multi-region primary key.")
    backend = models.kms_backends[response.current_account][region]
    if primary.id in backend.keys:
        raise JsonRESTError("AlreadyExistsException", f"{primary.id} already exists in {region}.")
    replica = copy.copy(primary)
    replica.region, replica.arn = region, primary.arn.replace(f":{primary.region}:", f":{region}:")
    replica.policy = response._get_param("Policy") or replica.generate_default_policy()
    replica.description = response._get_param("Description") or ""
    replica.grants, replica.aliases = {}, {}
    # The copy is shallow, so all related keys share the list of replicas.
    replica.multi_region_configuration = {**primary.multi_region_configuration, "MultiRegionKeyType": "REPLICA"}
    replica.multi_region_configuration["ReplicaKeys"].append({"Arn": replica.arn, "Region": region})
    backend.keys[replica.id] = replica
    backend.tagger.tag_resource(replica.id, response._get_param("Tags") or [])
    return json.dumps({"ReplicaKeyMetadata": replica.to_dict()["KeyMetadata"], "ReplicaPolicy": replica.policy})


def patch_multi_region_keys():
    models.generate_key_id = generate_key_id
    KmsResponse._validate_cmk_id = validate_id
    KmsResponse.replicate_key = replicate_key
